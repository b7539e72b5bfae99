package safeguards

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/payment"
)

// confirm updates the lease after a read of the log, and reports whether the generation has the latest version.
func (g *generation) confirm(latest settings.Version, readAt time.Time) bool {
	isLatest := g.version.Action == latest.Action
	if isLatest {
		g.lease.Renew(readAt)
	}
	g.noneApplied.Store(isLatest && latest.Number == 0)
	return isLatest
}

// confirmFile renews the lease of a node that runs on its file while the history cannot be read.
func (f *follower) confirmFile(ctx context.Context) {
	g := f.current.Load()
	if !g.noneApplied.Load() || !g.lease.Overdue() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, settings.PollInterval)
	defer cancel()
	if readAt := time.Now(); f.NoneApplied(ctx) {
		g.lease.Renew(readAt)
	}
}

// requireLease covers the settings that an executor reads itself: the payer's limits, and those of a scheduled payment. Another
// node may have started the payment on a version that this one has not seen.
func requireLease(e *executor.Executor, lease *settings.Lease) {
	claim, due := e.Limits, e.Due
	check := func(p *payment.Payment) error { return lease.Check(time.UnixMilli(payment.DueAt(p))) }
	e.Limits = func(ctx context.Context, p *payment.Payment, payer payment.Spender) (*payment.Rejection, error) {
		if err := check(p); err != nil {
			return nil, err
		}
		return claim(ctx, p, payer)
	}
	e.Due = func(ctx context.Context, p *payment.Payment) (payment.Due, error) {
		if err := check(p); err != nil {
			return payment.Due{}, err
		}
		return due(ctx, p)
	}
}
