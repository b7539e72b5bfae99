package payroll

import (
	"context"

	"github.com/payhub/payhub/hub/internal/records/batchkey"
)

// adoptArchivedUse begins the history of a key with the batch of an earlier release, which only the operations store remembers.
// An outage of the store must not stop payments, so the key then counts as new.
func (k batchKey) adoptArchivedUse(ctx context.Context) ([]batchkey.Use, error) {
	use, err := k.Archive.TryBatchUse(ctx, k.FirstID)
	if err != nil || use.ID == "" {
		return nil, ctx.Err()
	}
	return k.history().Append(ctx, nil, use)
}
