package backoffice

import (
	"github.com/payhub/payhub/internal/ops"
)

// listIncidents serves GET /api/v1/incidents.
func (a *instanceAPI) listIncidents(r *request) (any, error) {
	q, err := r.parameters("state", "processDefinitionId", "processInstanceKey", "elementId", "errorType", "error", "from", "to")
	if err != nil {
		return nil, err
	}
	f := ops.IncidentFilter{
		State: q.Get("state"), ProcessID: q.Get("processDefinitionId"), ElementID: q.Get("elementId"), ErrorType: q.Get("errorType"), Error: q.Get("error"),
	}
	if f.InstanceKey, err = q.key("processInstanceKey"); err != nil {
		return nil, err
	}
	if f.Created, err = q.period("from", "to"); err != nil {
		return nil, err
	}
	return a.store.Incidents(r.Context(), f, q.page)
}
