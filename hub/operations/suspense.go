package operations

import (
	"context"

	"github.com/payhub/payhub/hub/ops"
)

// listSuspense serves GET /api/v1/suspense.
func (a *transferAPI) listSuspense(r *request) (any, error) {
	q, err := r.parameters("tenant")
	if err != nil {
		return nil, err
	}
	ctx, err := forTenant(r.Context(), q.Get("tenant"))
	if err != nil {
		return nil, err
	}
	return ops.OpenSuspense(ctx, a.store, ops.Period{}, q.page)
}

// addSuspense keeps a list from saying that money is in suspense after it has left.
func addSuspense(ctx context.Context, store *ops.Store, transfers []ops.Transfer) error {
	for i := range transfers {
		if err := ops.AddSuspense(ctx, store, &transfers[i]); err != nil {
			return err
		}
	}
	return nil
}
