package payment

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/payhub/payhub/flows/contract/money"
)

// uncoveredLeg returns the id of the receivable for a debit whose account still has a part of the money.
func uncoveredLeg(debit string) string {
	if debit == PayerLeg {
		return "uncovered"
	}
	return debit + "-uncovered"
}

// DebitOf returns the id of the leg by which a draw's payment takes back a credit of its original.
func (r Refund) DebitOf(original *Payment, credit string) string {
	if credit == cmp.Or(r.Leg, PayeeLeg) {
		return PayerLeg
	}
	return shareDebit(original, credit)
}

// shareDebit names a further leg of a refund. The original's id would collide with a leg that the refund's own hooks add.
func shareDebit(original *Payment, credit string) string {
	return "return" + strconv.Itoa(slices.IndexFunc(original.Legs, func(l Leg) bool { return l.ID == credit }))
}

// MayBeUncovered reports whether a debit belongs to a refund, or to a payment that passes a credit on, that has succeeded late and may
// exceed what was left of its original. The debit would take the money of other payments.
func MayBeUncovered(p *Payment, debit string) bool {
	isExcess := p.ExcessAccepted && IsLateRefund(p)
	passesOn := p.passesOnLate() && p.MustComplete() && !p.covered()
	return (isExcess || passesOn) && !p.Leg(debit).IsReceivable() && Uncovered(p, debit) == 0
}

// passesOnLate reports whether a reopened payment draws on escrow or on its starter. Its payer has not ordered it.
func (p *Payment) passesOnLate() bool {
	if p.History.Reopened == 0 || len(p.Terms.Draws()) == 0 {
		return false
	}
	return p.Leg(PayerLeg).Escrow || p.Terms.StartedBy() != ""
}

// IsUncovered reports whether the tenant has paid some of such a payment, because an account no longer had that money.
func IsUncovered(p *Payment) bool {
	if !p.ExcessAccepted && !p.passesOnLate() {
		return false
	}
	return slices.ContainsFunc(Receivables(p), func(l *Leg) bool { return l.Debtor == "" })
}

// Uncovered returns the minor units that such a payment has reserved for a debit, and has not taken from the account.
func Uncovered(p *Payment, debit string) (minor int64) {
	if !IsUncovered(p) {
		return 0
	}
	for _, l := range Receivables(p) {
		isOfDebit := l.ID == debit || l.ID == uncoveredLeg(debit)
		if isOfDebit && l.Debtor == "" {
			minor += l.Amount.Minor
		}
	}
	return minor
}

// applyUncovered turns a part of a debit into a receivable without a debtor, once no attempt can still make that debit.
func applyUncovered(p *Payment, debit string, amount money.Amount) {
	l := p.Leg(debit)
	if !amount.IsPositive() || l == nil || !MayBeUncovered(p, debit) {
		return
	}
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
	owed.ID, owed.Side, owed.Amount = uncoveredLeg(debit), Debit, amount
	p.Legs = append(p.Legs, owed)
}
