package batch

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
)

// Starter is a [Payments] that starts the payment of a row itself, once, under [PaymentKey].
type Starter interface {
	StartRow(ctx context.Context, tenant string, order contract.BatchOrder, row contract.BatchRow) error
}

func (p payer) startRow(ctx context.Context, s contract.BatchStep, row contract.BatchRow) error {
	if starter, ok := p.payments.(Starter); ok {
		return starter.StartRow(ctx, s.Tenant, s.Batch, row)
	}
	once, err := p.payments.BatchPayment(s.Tenant, s.Batch, row)
	if err != nil {
		return err
	}
	_, _, err = p.engine.CreateOnce(ctx, once)
	return err
}
