package backoffice

import (
	"cmp"

	"github.com/payhub/payhub/internal/ops"
)

// overview serves GET /api/v1/overview: how things are at a glance, and the volumes of a period.
func (a *API) overview(r *request) (any, error) {
	q, err := r.query("period", "tenant")
	if err != nil {
		return nil, err
	}
	ctx, err := forTenant(r.Context(), q.Get("tenant"))
	if err != nil {
		return nil, err
	}
	var body struct {
		ops.Overview
		Volumes ops.Volumes `json:"volumes"`
	}
	if body.Volumes, err = a.store.Volumes(ctx, cmp.Or(q.Get("period"), "24h"), a.now()); err != nil {
		return nil, err
	}
	body.Overview, err = a.store.Overview(ctx, a.now())
	return body, err
}

// showMoney serves GET /api/v1/money: what has entered and left the tenants' account systems in a period.
func (a *API) showMoney(r *request) (any, error) {
	q, err := r.query("period", "tenant")
	if err != nil {
		return nil, err
	}
	ctx, err := forTenant(r.Context(), q.Get("tenant"))
	if err != nil {
		return nil, err
	}
	return a.store.ReadMoney(ctx, cmp.Or(q.Get("period"), "24h"), a.now())
}
