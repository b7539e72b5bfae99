package archive

import (
	"context"

	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// Named returns the payments with legs that have a reference among their names, also the open ones.
func (a *Archive) Named(ctx context.Context, reference string) ([]*payment.Payment, error) {
	if a == nil {
		return nil, nil
	}
	named, err := ops.PaymentsNamed(ctx, a.store, reference)
	if err != nil {
		return nil, unavailable(err)
	}
	return named, nil
}
