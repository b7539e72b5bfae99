package executor

import (
	"context"
	"hash/crc32"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

const (
	// minPostponement bounds the journal of an operation whose rail names a later time in each response.
	minPostponement = time.Hour
	// maxJitter spreads the first queries of a payroll, whose rows are all expected at the same time.
	maxJitter = 15 * time.Minute
	// cancelBackoff follows a cancellation that did not reach its rail.
	cancelBackoff = 15 * time.Second
)

// expectedBy returns when an operation is expected after a response, in ms since the epoch; 0 if its rail has never said.
func expectedBy(d *delivery, o *payment.Operation, answer rail.Result) int64 {
	if answer.State != rail.Pending || answer.ExpectedBy.IsZero() || !d.payment.Terms.Ruleset().SlowRails {
		return o.ExpectedBy
	}
	at := min(answer.ExpectedBy.UnixMilli(), o.Since+rail.MaxExpectation.Milliseconds())
	if at <= d.Now || at-o.ExpectedBy < minPostponement.Milliseconds() {
		return o.ExpectedBy
	}
	return at
}

// pendingResult records that a place has accepted an operation.
func pendingResult(d *delivery, o *payment.Operation, answer rail.Result, traits rail.Capabilities) *payment.Result {
	r := result(o, payment.FoundPending, answer)
	r.ExpectedBy = expectedBy(d, o, answer)
	r.Cancellable = traits.Cancels && o.Kind == payment.Payout && d.payment.Terms.Ruleset().SlowRails
	return r
}

// pendingPause is the time until the next query of a pending operation.
func pendingPause(ctx context.Context, d *delivery, o *payment.Operation) time.Duration {
	if held, isHeld := d.delays.of(cancelTicket(o)); isHeld {
		return max(held.For, cancelBackoff)
	}
	since := o.Since
	switch {
	case d.Now >= o.ExpectedBy:
		since = max(since, o.ExpectedBy)
	case o.Overdue, payment.Cancelled(d.payment), d.queryFailed.Load(): // news is due earlier
	default:
		longest := min(payment.Age(o.Since, o.ExpectedBy)/50, maxJitter)
		jitter := time.Duration(crc32.ChecksumIEEE([]byte(o.Reference))) * time.Millisecond % (longest + 1)
		return payment.Age(d.Now, o.ExpectedBy) + jitter
	}
	// A callback usually comes first, and one that is late has less and less chance to come.
	return min(max(d.placeOf(o).traits(ctx).PollEvery, payment.Age(since, d.Now)/10), time.Hour)
}

func cancelTicket(o *payment.Operation) string { return o.Reference + " cancellation" }

// cancelAtRail passes a recorded cancellation on to the rail of a pending payout. Only the payout's own outcome shows its effect.
func cancelAtRail(ctx context.Context, g gated, o *payment.Operation) {
	call := g.read(laneQuery, cancelTicket(o))
	call.Kind = "cancellation"
	slot, wait := g.enter(ctx, call)
	if wait != nil {
		return
	}
	d := g.delivery
	if answer := sendCancellation(ctx, d, g.at, o); answer.State != rail.Done {
		d.warn("a cancellation did not reach its rail", "reference", o.Reference)
		d.delays.add(g.at, call, gate.Wait{Reason: answer.Reason})
		slot.Leave(gate.NoEvidence, "")
		return
	}
	slot.Leave(gate.Responded, "")
}

// sendCancellation returns Done if the rail has the request.
func sendCancellation(ctx context.Context, d *delivery, at payment.Place, o *payment.Operation) (answer rail.Result) {
	defer contained{delivery: d}.recover(&answer)
	r, _ := d.Rails(at)
	canceller, cancels := r.(rail.Canceller)
	if !cancels {
		return rail.Result{Reason: "the rail cannot cancel"}
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := canceller.Cancel(ctx, railPlace{d, r}.operation(ctx, o, d.deadline(o.SentAt))); err != nil {
		return rail.Result{Reason: err.Error()}
	}
	return rail.Result{State: rail.Done}
}
