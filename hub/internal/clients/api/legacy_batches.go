package api

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	v1 "github.com/payhub/payhub/hub/internal/clients/v1"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
)

// Batches prepares held batches with the validation and the routes of an API.
//
// Deprecated: A hub wires this itself. Upload drafts to POST /api/v1/batches.
type Batches struct{ API *API }

// Draft validates an operator's file and holds it for approval. order has the request's CorrelationID, FileName, CreatedBy and ExecuteAt.
// An invalid file gives a [batch.InvalidError].
func (b Batches) Draft(
	ctx context.Context, tenantID string, order contract.BatchOrder, content []byte,
) (id string, warnings []string, err error) {
	return b.API.batches().Draft(ctx, tenantID, order, content)
}

// DraftUpload is [Batches.Draft] for the operations API, which also reads sheets with other columns.
func (b Batches) DraftUpload(ctx context.Context, upload payroll.Upload) (id string, warnings []string, err error) {
	return b.API.batches().DraftUpload(ctx, upload)
}

// HoldRetry is [batch.HoldRetry] with the tenant's current routes. It sets the order's time and checksum.
func (b Batches) HoldRetry(ctx context.Context, r batch.Retry) (id string, created bool, err error) {
	return b.API.batches().HoldRetry(ctx, r)
}

// V1 lets a hub give an API the service that accepts the batches of /v1 and the console. Other programs have no use for it.
func V1(a *API) v1.Intake { return sharedBatches{a} }

type sharedBatches struct{ api *API }

// UseBatches implements [v1.Intake].
func (s sharedBatches) UseBatches(service *payroll.Service) {
	s.api.batches = func() *payroll.Service { return service }
}
