package batch

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Submitted returns the order and the receipt of a batch that was started or is held, or sdk.ErrNotFound.
func Submitted(ctx context.Context, engine Engine, tenant, id string) (contract.BatchOrder, Receipt, error) {
	var first heldBatch
	held, err := read(ctx, engine, sdk.OnceKey{Tenant: tenant, API: apiHeld, Key: id}, &first)
	found := held
	if err == nil && !found {
		found, err = read(ctx, engine, sdk.OnceKey{Tenant: tenant, API: apiBatch, Key: id}, &first.Start)
	}
	if err == nil && !found {
		err = sdk.ErrNotFound
	}
	return first.Start.Batch, Receipt{DuplicateOf: first.Start.DuplicateOf, DuplicateRows: first.Start.DuplicateRows, Held: held}, err
}
