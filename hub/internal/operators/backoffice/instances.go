package backoffice

import (
	"github.com/payhub/payhub/internal/ops"
)

// instanceAPI shows process instances with their definitions, jobs, incidents, timers and messages.
type instanceAPI struct {
	store *ops.Store
}

// listInstances serves GET /api/v1/instances.
func (a *instanceAPI) listInstances(r *request) (any, error) {
	q, err := r.parameters("state", "processDefinitionId", "processDefinitionKey", "parentProcessInstanceKey", "businessId", "from", "to")
	if err != nil {
		return nil, err
	}
	f := ops.InstanceFilter{State: q.Get("state"), ProcessID: q.Get("processDefinitionId"), BusinessID: q.Get("businessId")}
	if f.DefinitionKey, err = q.key("processDefinitionKey"); err != nil {
		return nil, err
	}
	if f.ParentKey, err = q.key("parentProcessInstanceKey"); err != nil {
		return nil, err
	}
	if f.Started, err = q.period("from", "to"); err != nil {
		return nil, err
	}
	return a.store.Instances(r.Context(), f, q.page)
}
