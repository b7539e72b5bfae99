package safeguards

import (
	"context"
	"errors"

	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/payment"
)

// IsFed implements [submission.Batches].
func (s Service) IsFed(ctx context.Context, tenant, id string) (bool, error) {
	return batch.IsFed(ctx, s.Engine, tenant, id)
}

// MaySend implements [submission.Batches].
func (s Service) MaySend(ctx context.Context, t payment.Terms) (bool, error) {
	if _, err := s.Places.CheckLedger(ctx, t.PayerPlace()); err != nil {
		return false, err
	}
	if !payment.DependsOnOthers(t) {
		return true, nil
	}
	reason, err := s.WhyNotSend(ctx, t)
	if errors.Is(err, batch.ErrUnconfirmed) {
		return false, nil
	}
	return reason == "", err
}
