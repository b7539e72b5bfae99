package payments

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// storeReportWithoutService is for a program that does its own wiring. The payment's settlement books the report.
func (k *Kinds) storeReportWithoutService(ctx context.Context, t ops.Transfer, r payment.Return, key string) (payment.Booking, error) {
	_, _, err := k.Extensions.AppendJournal(ctx, sdk.Append{
		Instance: t.InstanceKey, Name: payment.SignalReturn + key, Unique: true, Signal: true,
		Variables: payment.Signal{Returns: []payment.Return{r}},
	})
	if !errors.Is(err, sdk.ErrNotFound) {
		return payment.Booking{}, err
	}
	if k.BookExpired == nil {
		return payment.Booking{}, errors.New("the payment is older than engine.idempotency.retention, so use a node with the role hub")
	}
	return k.BookExpired(ctx, t.Payment, r)
}
