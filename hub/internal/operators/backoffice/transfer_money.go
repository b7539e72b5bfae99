package backoffice

import (
	"slices"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// showWhereabouts serves GET /api/v1/transfers/{id}/money.
func (a *API) showWhereabouts(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	t, err := payments.Find(r.Context(), a.store, id)
	if err != nil {
		return nil, err
	}
	w, err := a.kinds.payments.Whereabouts(r.Context(), t)
	isHidden := func(tenant string) bool { return action.CheckTenant(r.Context(), tenant) != nil }
	isHiddenPart := func(p lineage.Part) bool { return isHidden(p.Tenant) }
	w.Held, w.Owed = slices.DeleteFunc(w.Held, isHiddenPart), slices.DeleteFunc(w.Owed, isHiddenPart)
	w.PaidOut = slices.DeleteFunc(w.PaidOut, isHiddenPart)
	w.Linked = slices.DeleteFunc(w.Linked, func(l lineage.Link) bool { return isHidden(l.Tenant) })
	return w, err
}

// listReceivables serves GET /api/v1/receivables.
func (a *API) listReceivables(r *request) (any, error) {
	q, err := r.query("tenant", "limit", "after")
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
	return a.store.OpenReceivables(ctx, ops.Period{}, ops.Page{Limit: limit, After: q.Get("after")})
}
