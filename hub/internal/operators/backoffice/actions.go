package backoffice

import (
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// listActions serves GET /api/v1/actions: what operators did, and what waits for a second person.
func (a *API) listActions(r *request) (any, error) {
	q, err := r.parameters("state", "kind", "by", "target")
	if err != nil {
		return nil, err
	}
	ctx, filter := r.Context(), ops.ActionFilter{State: q.Get("state"), Kind: q.Get("kind"), By: q.Get("by"), Target: q.Get("target")}
	access, authenticated := auth.FromContext(ctx)
	switch {
	case !authenticated:
	case access.May(auth.Read, auth.Resource{AnyTenant: true}): // a further role, such as deployer, must not widen its tenants
		ctx = Isolate(auth.NewContext(ctx, auth.Access{Subject: access.Subject, Action: auth.Read}))
	case filter.By != "" && filter.By != r.actor:
		return ops.List[ops.Action]{Items: []ops.Action{}}, nil
	default:
		filter.By = r.actor
	}
	return a.store.Actions(ctx, filter, q.page)
}

// showAction serves GET /api/v1/actions/{id}, as the engine knows it now.
func (a *API) showAction(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	found, err := a.actions.Get(r.Context(), id)
	access, authenticated := auth.FromContext(r.Context())
	mayRead := !authenticated || access.May(auth.Read, auth.Resource{Tenant: found.Action.Tenant})
	if err == nil && !mayRead && !action.RequestedBy(r.Context(), found.Action, r.actor) {
		return nil, ops.ErrNotFound
	}
	return found, err
}
