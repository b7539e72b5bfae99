package api

import (
	"context"

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/phee/imported"
)

// findImported reads a payment that Payment Hub EE has made. find is a lookup of an [imported.Store].
func findImported(
	ctx context.Context, caller tenant.Tenant, name string, find func(ctx context.Context, tenant, name string) (imported.Row, error),
) (Transfer, *Problem) {
	row, err := find(ctx, caller.ID, name)
	if err != nil {
		return Transfer{}, readProblem(ctx, err, caller.Flow())
	}
	t := Transfer{TransactionID: row.TransactionID, TransferID: row.TransactionID}
	t.State, t.Error = channelState(row.Status())
	if row.State.Final() {
		t.CompletedAt = timestamp(row.EndedAt)
	}
	return t, nil
}
