package executor

import (
	"context"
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
	r.Resendable = r.Finding == payment.FoundOverdue && o.Kind == payment.Post && d.placeOf(o).creditOnly()
}

// auditCreditOnly puts a credit in doubt that may have been sent before a restore.
func auditCreditOnly(ctx context.Context, d *delivery, o *payment.Operation) (found *payment.Result, obstacle string) {
	if o.Kind != payment.Post || o.State == "" && !mayRepeatLostPayment(ctx, d) {
		return nil, ""
	}
	if !d.expired(d.payment.Restore.At) {
		return nil, "a request for " + o.Reference + " may still be on its way"
	}
	found = result(o, payment.FoundOverdue, rail.Result{Reason: "the hub was restored from a backup, and " + cannotQuery.Reason})
	found.Resendable = true
	return found, ""
}

// replayWindow is how long after a restore a provider's notification may repeat one from before it.
const replayWindow = time.Hour

// mayRepeatLostPayment reports false only for money that a provider has just reported to a hub which has recovered. Any other payment
// is older than the restore, or has reached its credit because a place has confirmed a debit that the journal lacked.
func mayRepeatLostPayment(ctx context.Context, d *delivery) bool {
	p := d.payment
	switch {
	case p.Terms.Received == "", p.Terms.Pulled, p.Terms.Evidence.Row, p.Terms.ReturnOf != "":
		return true
	case p.Signals > 0: // A recovery may have brought it back.
		return true
	case payment.Age(p.Restore.At, p.History.AcceptedAt) < replayWindow:
		return true
	}
	return d.safeguards.Recovered(ctx, time.Time{}) != nil
}
