package batch

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
)

// Withdraw cancels a batch for its sender, with the rows that wait to be sent. A held batch is rejected. The call may be repeated.
func Withdraw(ctx context.Context, engine *sdk.Client, tenant, id, by string) error {
	view, err := engine.Lookup(ctx, batchKey(tenant, id))
	if errors.Is(err, sdk.ErrNotFound) {
		return Decide(ctx, engine, tenant, id, Decision{By: by})
	}
	if err != nil || view.Completed {
		return err
	}
	if err := cancelAll(ctx, engine, view.Key); err != nil {
		return err
	}
	if view, err = engine.Lookup(ctx, batchKey(tenant, id)); err != nil { // it may have started further rows
		return err
	}
	rows, err := WaitingRows(ctx, engine, view)
	if err != nil {
		return err
	}
	return cancelAll(ctx, engine, rows...)
}

func cancelAll(ctx context.Context, engine *sdk.Client, instances ...int64) error {
	for _, key := range instances {
		if err := engine.Cancel(ctx, key); err != nil && status.Code(err) != codes.NotFound {
			return err
		}
	}
	return nil
}
