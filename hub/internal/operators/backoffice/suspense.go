package backoffice

import (
	"github.com/payhub/payhub/internal/ops"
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
	return a.store.OpenSuspense(ctx, ops.Period{}, q.page)
}
