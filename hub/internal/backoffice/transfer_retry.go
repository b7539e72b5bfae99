package backoffice

import (
	"net/http"
	"slices"

	"github.com/payhub/payhub/hub/ops"
)

// retryTransfer serves POST /api/v1/transfers/{id}/retry: whatever a payment is stuck at is tried again, in the flows that it
// called too.
func (a *transferActions) retryTransfer(r *request) (any, error) {
	id, err := r.text("id")
	if err != nil {
		return nil, err
	}
	var m mending
	if err := r.read(&m); err != nil {
		return nil, err
	}
	t, err := a.store.Transfer(r.Context(), id)
	if err != nil {
		return nil, err
	}
	_, incidents, err := familyOf(r.Context(), a.store, t.InstanceKey)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(incidents, func(i ops.Incident) bool { return i.ResolvedAt == 0 }) {
		return nil, refuse(http.StatusConflict, "decide the payment if it is in doubt; otherwise no action is needed", "the payment is %s and has no incident: there is nothing to retry", t.State)
	}
	p, err := m.plan(incidents)
	if err != nil {
		return nil, err
	}
	return a.perform(r, p)
}
