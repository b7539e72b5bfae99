package executor

import "github.com/payhub/payhub/internal/payment"

func (s systemPlace) isEscrow(account string) bool {
	return s.Escrow != nil && s.Escrow(s.at.Tenant, account)
}

// spendsEscrow reports whether a debit would take money from an escrow account that no payment has reserved for it.
func (s systemPlace) spendsEscrow(l *payment.Leg, account string) bool {
	t := s.payment.Terms
	isReserved := t.Refund != nil && t.Kind != payment.KindRecovery || t.StartedBy() != ""
	return l.Side == payment.Debit && !isReserved && !s.payment.MustComplete() && s.isEscrow(account)
}

// returnsToEscrow reports whether a payment out of an escrow account would pay that account. Its parent would count the money as
// released, although no customer has got it.
func (s systemPlace) returnsToEscrow(l *payment.Leg, account string) bool {
	t := s.payment.Terms
	isPayers := l.Tenant == t.Tenant && account == t.PinnedPayer.Account
	return t.LeavesEscrow() && l.ID == payment.PayeeLeg && isPayers && !s.payment.MustComplete()
}
