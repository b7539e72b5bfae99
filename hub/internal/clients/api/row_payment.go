package api

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// BatchPayment makes the payment of a row, as POST /channel/transfer would make it. It implements [batch.Payments].
func (a *API) BatchPayment(tenantID string, order contract.BatchOrder, row contract.BatchRow) (sdk.Once, error) {
	return a.intake().BatchPayment(tenantID, order, row)
}

// RowStarter starts the payments of a batch's rows on the engine of an API. It implements [batch.Payments] and [batch.Starter].
type RowStarter struct{ *API }

// StartRow implements [batch.Starter].
func (s RowStarter) StartRow(ctx context.Context, tenantID string, order contract.BatchOrder, row contract.BatchRow) error {
	return s.intake().StartRow(ctx, tenantID, order, row)
}
