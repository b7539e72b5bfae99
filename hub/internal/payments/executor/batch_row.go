package executor

import (
	"context"
	"time"

	"github.com/payhub/payhub/internal/payment"
)

// freshRow is how long a row relies on the check that its batch made when it started the row. A row that does not wait costs no read.
const freshRow = 5 * time.Second

// batchCancelled reports whether the operation would begin to pay a row of a cancelled batch. A cancellation at the engine runs no code
// of the hub, so each waiting row has to look.
func (u unsent) batchCancelled(ctx context.Context) (bool, error) {
	p := u.payment
	switch {
	case u.BatchCancelled == nil, p.Terms.BatchID == "":
		return false, nil
	case !p.Terms.Ruleset().Queues, !p.MayVoid(u.o): // it cannot be withdrawn
		return false, nil
	case payment.Age(p.History.AcceptedAt, u.Now) < freshRow:
		return false, nil
	}
	return u.BatchCancelled(ctx, p.Terms.Tenant, p.Terms.BatchID)
}

// mayBeCancelled covers a row that has waited for something else, such as a lookup or a review, and so was never polled.
func (u unsent) mayBeCancelled(ctx context.Context) bool {
	if u.o.ParkedAt != 0 {
		return false
	}
	cancelled, err := u.batchCancelled(ctx)
	return cancelled || err != nil
}
