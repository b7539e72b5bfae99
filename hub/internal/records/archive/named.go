package archive

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// Named returns the payments with legs that have a reference among their names, also the open ones.
func (a *Archive) Named(ctx context.Context, reference string) ([]*payment.Payment, error) {
	if a == nil {
		return nil, nil
	}
	named, err := a.store.PaymentsNamed(ctx, reference)
	if err != nil {
		return nil, unavailable(err)
	}
	return named, nil
}

// ExpiredPayment is [Archive.Payment] for one that has left the engine. instance is the key that it had there.
func (a *Archive) ExpiredPayment(
	ctx context.Context, id string, matches func(*payment.Payment) bool,
) (p *payment.Payment, instance int64, err error) {
	r, err := a.Payment(ctx, id, matches)
	if err == nil && !a.Expired(r) {
		return nil, 0, sdk.ErrNotFound
	}
	return r.Payment, r.InstanceKey, err
}
