package places

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
)

// RejectionsStand queries the failed operations of a payment that its settlement has yet to verify, and reports whether their rails
// still have them as failed. owner is the key of the payment's journal.
func (s Set) RejectionsStand(ctx context.Context, owner int64, p *payment.Payment) (bool, error) {
	for _, o := range p.Operations {
		wasPushed := o.Notice != nil && o.Notice.Finding == payment.FoundRejected && !o.CalledBackAgain
		if !o.Unverified || wasPushed {
			continue
		}
		at := p.PlaceOf(o)
		on := s.Find(at.Tenant, at.Rail)
		if on == nil {
			return false, nil
		}
		ctx, cancel := context.WithTimeout(ctx, callbackTimeout)
		queried := on.Query(ctx, executor.RailOperation(owner, p, o))
		cancel()
		switch queried.State {
		case rail.Rejected, rail.None:
		case rail.Unknown, rail.NotSent:
			return false, errNoResponse
		default:
			return false, nil
		}
	}
	return true, nil
}
