package backoffice

import (
	"github.com/payhub/payhub/internal/ops"
)

// listJobs serves GET /api/v1/jobs.
func (a *instanceAPI) listJobs(r *request) (any, error) {
	q, err := r.parameters("type", "worker", "processDefinitionId", "processInstanceKey", "failed")
	if err != nil {
		return nil, err
	}
	f := ops.JobFilter{Type: q.Get("type"), Worker: q.Get("worker"), ProcessID: q.Get("processDefinitionId")}
	if f.InstanceKey, err = q.key("processInstanceKey"); err != nil {
		return nil, err
	}
	if f.Failed, err = q.flag("failed"); err != nil {
		return nil, err
	}
	return a.store.Jobs(r.Context(), f, q.page)
}

// listJobTypes serves GET /api/v1/job-types: what work there is, and who does it.
func (a *instanceAPI) listJobTypes(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	types, err := a.store.JobTypes(r.Context())
	return ops.List[ops.JobType]{Items: types}, err
}
