package executor

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// Pausable is a rail that can be paused. Its Send then returns NotSent with Halted.
type Pausable interface {
	Paused(ctx context.Context) bool
}

// awaitConfirmation waits until the caller's signal wakes the job. After the deadline, a new entry ends the payment.
func (d *delivery) awaitConfirmation() Verdict {
	left := payment.Age(d.Now, payment.ConfirmBy(d.payment))
	if left <= 0 || d.payment.Draft.AskedAt == 0 {
		return d.again(payment.Report{})
	}
	return d.wait(nil, left, "waiting for the caller's confirmation")
}

// mayPark reports whether an operation that was not sent waits for its rail, instead of running into its deadline. A collection does
// not: its payer expects the prompt now.
func (d *delivery) mayPark(ctx context.Context, o *payment.Operation, answer rail.Result) bool {
	return o.Kind == payment.Payout && (answer.Halted || answer.Busy) && !d.parkedTooLong(ctx, o)
}

func (d *delivery) parkedTooLong(ctx context.Context, o *payment.Operation) bool {
	return o.ParkedAt != 0 && payment.Age(o.ParkedAt, d.Now) >= d.placeOf(o).traits(ctx).MaxPending
}

// runParked lets the next delivery send an operation, unless its rail is still paused. That wait adds nothing to the journal.
func (d *delivery) runParked(ctx context.Context, o *payment.Operation) Verdict {
	at := d.payment.PlaceOf(o)
	if d.paused(ctx, at) && !d.parkedTooLong(ctx, o) {
		return d.wait(nil, d.payment.Backoff(o, d.Now), "the rail "+at.String()+" is paused")
	}
	return d.again(payment.Report{Results: []payment.Result{{Reference: o.Reference, Finding: payment.FoundResumed}}})
}

func (d *delivery) paused(ctx context.Context, at payment.Place) bool {
	if d.Rails == nil {
		return false
	}
	r, _ := d.Rails(at)
	pausable, ok := r.(Pausable)
	return ok && pausable.Paused(ctx)
}
