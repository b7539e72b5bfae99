package executor

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// maxStoppedPause keeps a payment well within the deadline that begins when its ledger resumes.
const maxStoppedPause = 15 * time.Second

// ledgerStop says whether a built-in ledger of a payment is stopped, because it was set back.
type ledgerStop struct {
	// reason is empty unless one is.
	reason string
	// liftedAt is when the last stop of one of them ended, in ms since the epoch.
	liftedAt int64
}

func (e *Executor) ledgerStopOf(ctx context.Context, p *payment.Payment) (stop ledgerStop) {
	if e.CheckLedger == nil {
		return stop
	}
	for _, l := range p.Legs {
		liftedAt, err := e.CheckLedger(ctx, l.Place)
		if err != nil {
			stop.reason = l.Place.String() + ": " + err.Error()
		}
		stop.liftedAt = max(stop.liftedAt, liftedAt.UnixMilli())
	}
	return stop
}

// stopped returns nil unless the payment must wait for a ledger. It then sends nothing to any place, because the ledger may have lost
// the hold that covers it. The wait counts as a queue, so that the payment keeps its rail and does not fall into doubt.
func (d *delivery) stopped() *gate.Wait {
	if d.stop.reason == "" {
		return nil
	}
	pause := min(max(payment.Age(d.payment.History.AcceptedAt, d.Now)/4, time.Second), maxStoppedPause)
	return &gate.Wait{Reason: d.stop.reason, Queued: true, For: pause}
}
