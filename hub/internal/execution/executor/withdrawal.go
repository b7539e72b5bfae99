package executor

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// freshRow is how long a row relies on the check before its first operation. That check cannot be left to the batch: a row that starts
// during a cancellation may have been reported as cancelled. A refund relies on its reservation for as long.
const freshRow = 5 * time.Second

// whyNotSend returns why the operation must not begin to pay a row or a refund, or "". Nothing signals a payment when its batch is
// cancelled at the engine, when an earlier attempt succeeds late, or when its original is reversed, so each has to look.
func (u unsent) whyNotSend(ctx context.Context) (string, error) {
	p := u.payment
	switch {
	case !payment.DependsOnOthers(p.Terms):
		return "", nil
	case !p.Terms.Ruleset().Queues, !p.MayVoid(u.o): // it cannot be withdrawn
		return "", nil
	case p.Terms.Refund == nil && u.o == p.Operations[0]:
	case p.Terms.Refund != nil && u.o.ParkedAt != 0:
	case len(p.Terms.RetryOf) == 0 && payment.Age(p.History.AcceptedAt, u.Now) < freshRow:
		return "", nil
	}
	return u.safeguards.WhyNotSend(ctx, p.Terms)
}

// mayBeCancelled covers a payment that has waited for something else, such as a lookup or a review, and so was never polled.
func (u unsent) mayBeCancelled(ctx context.Context) bool {
	if u.o.ParkedAt != 0 {
		return false
	}
	reason, err := u.whyNotSend(ctx)
	return reason != "" || err != nil
}

// sendCopy repeats a request, unless it would refund money that has been reversed since. Such a refund needs an operator, because an
// earlier copy may still arrive.
func sendCopy(ctx context.Context, at gated, o *payment.Operation) rail.Result {
	d := at.delivery
	if o.Kind == payment.Payout && d.payment.Terms.Refund != nil {
		reason, err := d.safeguards.WhyNotSend(ctx, d.payment.Terms)
		if err != nil {
			return rail.Result{State: rail.Unknown, Reason: "the refund's original cannot be read: " + err.Error()}
		}
		if reason != "" {
			return rail.Result{State: rail.Mismatch, Reason: reason + ", and has no trace of this refund. It is not sent again: decide rejected"}
		}
	}
	return at.send(ctx, o, d.deadline(d.Now))
}
