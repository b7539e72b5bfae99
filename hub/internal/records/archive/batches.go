package archive

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/records/batchkey"
	"github.com/payhub/payhub/internal/ops"
)

// EarlierBatches returns the ids of the batches that an earlier release has accepted since a time. A nil archive has none.
func (a *Archive) EarlierBatches(ctx context.Context, tenant string, since time.Time) ([]string, error) {
	if a == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 4*OptionalTimeout)
	defer cancel()
	return ops.NewBatches(a.store).WithoutChecksum(ctx, tenant, since.UnixMilli())
}

// TryBatchUse is [Archive.TryLatestUse] for the batches that had one id. The use is zero if the store has none.
func (a *Archive) TryBatchUse(ctx context.Context, id string) (batchkey.Use, error) {
	if a == nil {
		return batchkey.Use{}, nil
	}
	return try(ctx, a, func(ctx context.Context) (batchkey.Use, error) {
		latest, err := ops.NewBatches(a.store).Latest(ctx, id)
		use := batchkey.UseOf(latest.Order)
		use.At = max(use.At, latest.EndedAt)
		return use, err
	})
}

// Disputed is [ops.Store.Disputed]. A nil archive has no statements.
func (a *Archive) Disputed(ctx context.Context, tenant string) (map[string]bool, error) {
	if a == nil {
		return nil, nil
	}
	return a.store.Disputed(ctx, tenant)
}
