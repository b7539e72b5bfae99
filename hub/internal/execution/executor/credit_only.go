package executor

import (
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// A credit-only account system is like a rail without a query that is not idempotent: its outcome stays Unknown, so only the first
// delivery sends. No callback can follow either, so an operator's decision is final.
var (
	cannotQuery = rail.Result{
		Reason: "the account system cannot be queried. Decide done if its books have the credit, and otherwise resend or rejected",
	}
	debitByHand = rail.Result{
		State:  rail.Mismatch,
		Reason: "the account system takes only credits. Debit the account there by hand, then decide done",
	}
)

func (g gated) creditOnly() bool { return g.delivery.abilitiesAt(g.at).CreditOnly }

// creditOnlyOutcome is what is known of an operation without a call. A debit gets here only if the payment cannot do without it, as
// when a rail has taken its money back.
func creditOnlyOutcome(o *payment.Operation) rail.Result {
	switch o.Kind {
	case payment.Post:
		return cannotQuery
	case payment.Book: // The operator has made the debit for the hold.
		return rail.Result{State: rail.Done}
	}
	return debitByHand
}

// offerResend lets an operator have a credit in doubt sent once more.
func offerResend(d *delivery, r *payment.Result) {
	o := d.payment.Operation(r.Reference)
	if r.Finding == payment.FoundOverdue && o.Kind == payment.Post && d.placeOf(o).creditOnly() {
		r.Resendable = true
	}
}

// claimsFirst reports whether a candidate must wait for the claim of its money. The audit can only put it in doubt, and an operator who
// finds no such credit in the books would have it sent, although another payment has credited the money.
func claimsFirst(d *delivery, candidate *payment.Operation) bool {
	if payment.WithoutClaim(d.payment) == nil || d.payment.CreditBegun() {
		return false
	}
	return candidate.Kind == payment.Post && d.placeOf(candidate).creditOnly()
}

// auditCreditOnly puts a credit in doubt that may have been sent before a restore.
func auditCreditOnly(d *delivery, o *payment.Operation) (found *payment.Result, obstacle string) {
	if o.Kind != payment.Post || o.State == "" && !mayRepeatLostPayment(d.payment) {
		return nil, ""
	}
	if !d.expired(d.payment.Restore.At) {
		return nil, "a request for " + o.Reference + " may still be on its way"
	}
	found = result(o, payment.FoundOverdue, rail.Result{Reason: "the hub was restored from a backup, and " + cannotQuery.Reason})
	found.Resendable = true
	return found, ""
}

// providerSkew is how far the clock of a rail's provider may be ahead of the hub's.
const providerSkew = time.Minute

// mayRepeatLostPayment reports false only if the provider dates the money after the restore. A report can be repeated at any time, so
// its own arrival proves nothing. Neither does a date in the future, which comes from a wrong clock or time zone.
func mayRepeatLostPayment(p *payment.Payment) bool {
	if p.Terms.Evidence.Row { // A statement may book the money days after the provider has reported it.
		return true
	}
	paidAt := p.Terms.PaidAt
	return payment.Age(p.Restore.At, paidAt) <= providerSkew || payment.Age(p.History.AcceptedAt, paidAt) > providerSkew
}

const reasonTooOld = "the money is older than the hub's idempotency keys, and the account system cannot tell whether it has the credit"

// predatesRetention reports whether a credit-only system must not get a credit, because the hub no longer audits a restore of that time.
func predatesRetention(s systemPlace, l *payment.Leg) bool {
	p := s.payment
	if !paysCustomer(l) || p.Terms.PaidAt == 0 || s.Retention == 0 {
		return false
	}
	return s.system.Capabilities().CreditOnly && payment.Age(p.Terms.PaidAt, p.History.AcceptedAt) > s.Retention
}
