package executor

import (
	"context"
	"time"

	"github.com/payhub/payhub/internal/payment"
)

// freshRow is how long a row relies on the check before its first operation. That check cannot be left to the batch: a row that starts
// during a cancellation may have been reported as cancelled.
const freshRow = 5 * time.Second

// whyNotSend returns why the operation must not begin to pay a row, or "". Nothing signals a row when its batch is cancelled at the
// engine, or when an earlier attempt succeeds late, so each row has to look.
func (u unsent) whyNotSend(ctx context.Context) (string, error) {
	p := u.payment
	switch {
	case p.Terms.BatchID == "":
		return "", nil
	case !p.Terms.Ruleset().Queues, !p.MayVoid(u.o): // it cannot be withdrawn
		return "", nil
	case u.o == p.Operations[0]:
	case len(p.Terms.RetryOf) == 0 && payment.Age(p.History.AcceptedAt, u.Now) < freshRow:
		return "", nil
	}
	return u.safeguards.WhyNotSend(ctx, p.Terms)
}

// mayBeCancelled covers a row that has waited for something else, such as a lookup or a review, and so was never polled.
func (u unsent) mayBeCancelled(ctx context.Context) bool {
	if u.o.ParkedAt != 0 {
		return false
	}
	reason, err := u.whyNotSend(ctx)
	return reason != "" || err != nil
}
