package backoffice

import (
	"context"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/rejection"
)

// listRejections serves GET /api/v1/rejections.
func (a *API) listRejections(r *request) (any, error) {
	q, err := r.query("requestId", "caller", "tenant", "limit", "after")
	if err != nil {
		return nil, err
	}
	limit, err := q.number("limit", 50, 1000)
	if err != nil {
		return nil, err
	}
	ctx, err := forTenant(r.Context(), q.Get("tenant"))
	if err != nil {
		return nil, err
	}
	filter := ops.RejectionFilter{RequestID: q.Get("requestId"), Caller: q.Get("caller")}
	found, err := a.store.Rejections(ctx, filter, ops.Page{Limit: limit, After: q.Get("after")})
	maskRejections(ctx, found.Items)
	return found, err
}

// maskRejections removes the texts in which a caller may have put personal data.
func maskRejections(ctx context.Context, all []rejection.Rejection) {
	if !auth.Masked(ctx) {
		return
	}
	for i := range all {
		all[i].Field, all[i].Cause = "", ""
	}
}
