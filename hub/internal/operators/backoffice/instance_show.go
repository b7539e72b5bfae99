package backoffice

import (
	"context"
	"errors"

	"github.com/payhub/payhub/internal/ops"
)

// InstanceDetail is an instance with what it waits for.
type InstanceDetail struct {
	ops.Instance
	Variables     []ops.Variable     `json:"variables"`
	Incidents     []ops.Incident     `json:"incidents"`
	Jobs          []ops.Job          `json:"jobs"`
	Timers        []ops.Timer        `json:"timers"`
	Subscriptions []ops.Subscription `json:"subscriptions"`
	// Called are the instances that its call activities started.
	Called []ops.Instance `json:"called"`
}

// showInstance serves GET /api/v1/instances/{key}.
func (a *instanceAPI) showInstance(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	key, err := r.key("key", "an instance")
	if err != nil {
		return nil, err
	}
	var d InstanceDetail
	if d.Instance, err = a.store.Instance(r.Context(), key); err != nil {
		return nil, err
	}
	return d, a.complete(r.Context(), key, &d)
}

// complete reads what belongs to an instance.
func (a *instanceAPI) complete(ctx context.Context, key int64, d *InstanceDetail) error {
	all := ops.Page{Limit: 1000}
	variables, e1 := a.store.Variables(ctx, ops.VariableFilter{InstanceKey: key}, all)
	incidents, e2 := a.store.Incidents(ctx, ops.IncidentFilter{InstanceKey: key}, all)
	jobs, e3 := a.store.Jobs(ctx, ops.JobFilter{InstanceKey: key}, all)
	timers, e4 := a.store.Timers(ctx, ops.TimerFilter{InstanceKey: key}, ops.Page{Limit: 1000, Ascending: true})
	subscriptions, e5 := a.store.Subscriptions(ctx, ops.SubscriptionFilter{InstanceKey: key}, all)
	called, e6 := a.store.Instances(ctx, ops.InstanceFilter{ParentKey: key}, all)
	d.Variables, d.Incidents, d.Jobs, d.Timers, d.Subscriptions, d.Called = variables.Items, incidents.Items, jobs.Items, timers.Items, subscriptions.Items, called.Items
	return errors.Join(e1, e2, e3, e4, e5, e6)
}

// showHistory serves GET /api/v1/instances/{key}/history: all that happened, oldest first, for timelines and step sliders.
func (a *instanceAPI) showHistory(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	key, err := r.key("key", "an instance")
	if err != nil {
		return nil, err
	}
	events, err := a.store.History(r.Context(), key)
	if err == nil && len(events) == 0 {
		err = ops.ErrNotFound
	}
	return ops.List[ops.Event]{Items: events}, err
}
