package batch

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
)

// Started returns the order with which a batch has started. Unlike that of [Submitted], it lacks the rows that were skipped.
func Started(ctx context.Context, engine Engine, tenant, id string) (order contract.BatchOrder, hasStarted bool, err error) {
	var b start
	hasStarted, err = read(ctx, engine, batchKey(tenant, id), &b)
	return b.Batch, hasStarted, err
}
