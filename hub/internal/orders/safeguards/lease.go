package safeguards

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/records/settings"
	"github.com/payhub/payhub/internal/payment"
)

// RequireLease covers the settings that an executor reads itself: the payer's limits, and those of a scheduled payment. Another
// node may have started the payment on a version that this one has not seen.
func RequireLease(e *executor.Executor, lease *settings.Lease) {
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
