package payment

import "github.com/payhub/payhub/flows/contract/money"

// uncoveredLeg is the id of the receivable of a late refund whose account still has a part of the money.
const uncoveredLeg = "uncovered"

// MayBeUncovered reports whether a refund, or a payment from escrow, has succeeded late and may exceed what was left of its original.
// Its debit would take the money of other payments.
func MayBeUncovered(p *Payment) bool {
	isExcess := p.ExcessAccepted && IsLateRefund(p)
	fromEscrow := p.isLateFromEscrow() && p.MustComplete() && !p.covered()
	return (isExcess || fromEscrow) && !p.Leg(PayerLeg).IsReceivable() && Uncovered(p) == 0
}

func (p *Payment) isLateFromEscrow() bool {
	return p.History.Reopened > 0 && p.Leg(PayerLeg).Escrow && len(p.Terms.Draws()) > 0
}

// Uncovered returns the minor units that such a payment has reserved, and has not taken from the account.
func Uncovered(p *Payment) (minor int64) {
	if !p.ExcessAccepted && !p.isLateFromEscrow() {
		return 0
	}
	for _, l := range Receivables(p) {
		isPayers := l.ID == PayerLeg || l.ID == uncoveredLeg
		if isPayers && l.Debtor == "" {
			minor += l.Amount.Minor
		}
	}
	return minor
}

// applyUncovered turns a part of the payer's leg into a receivable without a debtor, once no attempt can still debit that leg.
func applyUncovered(p *Payment, amount money.Amount) {
	if !amount.IsPositive() || !MayBeUncovered(p) {
		return
	}
	l := p.Leg(PayerLeg)
	if p.State(l) != LegIdle || !p.mayRepeat(l) {
		return
	}
	owed := JournalLeg(l.Tenant, RoleReceivable, "")
	if amount.Minor >= l.Amount.Minor {
		l.DivertedFrom = l.System
		l.Role, l.Place, l.Account, l.Route = owed.Role, owed.Place, owed.Account, ""
		return
	}
	l.Amount.Minor -= amount.Minor
	owed.ID, owed.Side, owed.Amount = uncoveredLeg, Debit, amount
	p.Legs = append(p.Legs, owed)
}
