package archive

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/ops"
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
