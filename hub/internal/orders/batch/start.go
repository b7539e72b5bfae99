package batch

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
)

// Starter is a [Payments] that starts the payment of a row itself, once, under [PaymentKey].
type Starter interface {
	StartRow(ctx context.Context, tenant string, order contract.BatchOrder, row contract.BatchRow) error
}
