package backoffice

import (
	"github.com/payhub/payhub/internal/ops"
)

// listTimers serves GET /api/v1/timers: those that have not gone off, the next one first.
func (a *instanceAPI) listTimers(r *request) (any, error) {
	q, err := r.parameters("processInstanceKey")
	if err != nil {
		return nil, err
	}
	var f ops.TimerFilter
	if f.InstanceKey, err = q.key("processInstanceKey"); err != nil {
		return nil, err
	}
	q.page.Ascending = q.Get("order") != "desc"
	return a.store.Timers(r.Context(), f, q.page)
}
