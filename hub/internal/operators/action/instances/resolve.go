package instances

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// Repair is how incidents are resolved.
type Repair struct {
	Reason string `json:"reason"`
	// Retries is how many attempts a failed job gets; 3 without.
	Retries *int32 `json:"retries"`
	// Variables are set first, in the scope of ElementInstanceKey, else in the instance.
	Variables          json.RawMessage `json:"variables"`
	ElementInstanceKey json.Number     `json:"elementInstanceKey"`
}

// Resolution is the request of [Kinds.Retry] and [Kinds.Resolve]. One of its further fields selects the incidents.
type Resolution struct {
	Repair
	// Payment selects the incidents of a payment, also in the flows that it has called.
	Payment  string          `json:"-"`
	Incident int64           `json:"-"`
	Keys     []json.Number   `json:"incidentKeys"`
	Filter   *IncidentFilter `json:"filter"`
}

// IncidentFilter selects open incidents. An empty field matches all.
type IncidentFilter struct {
	ProcessID string `json:"processDefinitionId"`
	ElementID string `json:"elementId"`
	ErrorType string `json:"errorType"`
}

// Retry resolves incidents, and gives their jobs new attempts.
func (k *Kinds) Retry() action.Kind[Resolution] {
	return action.Kind[Resolution]{
		Rules: action.Rules{
			Name: contract.ActionRetry, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Lost, Moves: action.NoMoney,
			Interruptible: true,
		},
		Plan:   k.planResolution,
		Effect: action.Fixed("the incidents are resolved and their jobs are retried"),
		Run:    k.repairIncident,
	}
}

// Resolve is [Kinds.Retry] after variables were set.
func (k *Kinds) Resolve() action.Kind[Resolution] {
	return action.Kind[Resolution]{
		Rules: action.Rules{
			Name: contract.ActionResolve, Needs: auth.Repair, Approval: action.UnderMakerChecker, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan:   k.planResolution,
		Effect: action.Fixed("the variables are set, the incidents are resolved and their jobs are retried"),
		Run:    k.repairIncident,
	}
}

// RetryOrResolve returns the request to the kind that fits a resolution.
func (k *Kinds) RetryOrResolve(r Resolution) action.Request {
	if r.setsVariables() {
		return k.Resolve().With(r)
	}
	return k.Retry().With(r)
}

func (r Repair) setsVariables() bool { return len(r.Variables) > 0 && string(r.Variables) != "null" }

// defaultRetries is how many attempts a job gets that has used up its own.
const defaultRetries = 3

func (k *Kinds) planResolution(ctx context.Context, _ action.Caller, r Resolution) (plan action.Plan, err error) {
	incidents, err := k.selectIncidents(ctx, r)
	if err != nil {
		return plan, err
	}
	plan = action.Plan{Reason: r.Reason, Details: contract.ActionDetails{Retries: defaultRetries}}
	if r.Retries != nil {
		if plan.Details.Retries = *r.Retries; *r.Retries < 1 || *r.Retries > 1000 {
			return plan, action.Invalid("retries must be from 1 to 1000")
		}
	}
	if r.setsVariables() {
		if err := action.CheckVariables(r.Variables); err != nil {
			return plan, err
		}
		plan.Details.Variables = r.Variables
	}
	if r.ElementInstanceKey != "" {
		if plan.Details.Scope, err = action.ParseKey("elementInstanceKey", r.ElementInstanceKey); err != nil {
			return plan, err
		}
	}
	for _, i := range incidents {
		if i.ResolvedAt == 0 {
			plan.Targets = append(plan.Targets, contract.ActionTarget{Instance: i.InstanceKey, Incident: i.Key, Job: i.JobKey})
		}
	}
	return plan, nil
}

func (k *Kinds) selectIncidents(ctx context.Context, r Resolution) (incidents []ops.Incident, err error) {
	switch {
	case r.Payment != "":
		return k.incidentsOfPayment(ctx, r.Payment)
	case r.Incident != 0:
		incident, err := k.Incident(ctx, r.Incident)
		if err == nil && incident.ResolvedAt != 0 {
			err = action.Conflict("check for a newer incident", "incident %d is already resolved", r.Incident)
		}
		return []ops.Incident{incident}, err
	case (len(r.Keys) == 0) == (r.Filter == nil):
		return nil, action.Invalid("set either incidentKeys or filter")
	case r.Filter != nil:
		found, err := k.Store.Incidents(ctx, ops.IncidentFilter{
			State: "OPEN", ProcessID: r.Filter.ProcessID, ElementID: r.Filter.ElementID, ErrorType: r.Filter.ErrorType,
		}, ops.Page{Limit: action.MaxTargets})
		if err == nil && found.Next != "" {
			err = action.Unprocessable("narrow the filter, or split the request", "the filter matches more than %d incidents", action.MaxTargets)
		}
		return found.Items, err
	case len(r.Keys) > action.MaxTargets:
		return nil, action.Unprocessable("split the request", "the request has more than %d incidents", action.MaxTargets)
	}
	for _, n := range r.Keys {
		key, err := action.ParseKey("incidentKeys", n)
		if err != nil {
			return nil, err
		}
		incident, err := k.Incident(ctx, key)
		if err != nil {
			return nil, err
		}
		incidents = append(incidents, incident)
	}
	return incidents, nil
}

func (k *Kinds) incidentsOfPayment(ctx context.Context, id string) ([]ops.Incident, error) {
	t, err := k.Store.Transfer(ctx, id)
	if err != nil {
		return nil, err
	}
	_, incidents, err := Family(ctx, k.Store, t.InstanceKey)
	if err == nil && !slices.ContainsFunc(incidents, func(i ops.Incident) bool { return i.ResolvedAt == 0 }) {
		err = action.Conflict("decide the payment if it is in doubt; otherwise no action is needed",
			"the payment is %s and has no incident: there is nothing to retry", t.State)
	}
	return incidents, err
}

// Incident reads one incident from the store.
func (k *Kinds) Incident(ctx context.Context, key int64) (ops.Incident, error) {
	found, err := k.Store.Incidents(ctx, ops.IncidentFilter{Key: key}, ops.Page{})
	if err != nil {
		return ops.Incident{}, err
	}
	if len(found.Items) == 0 {
		return ops.Incident{}, action.NotFound("the operations store lags slightly: retry in a second, or check the id",
			"incident %d was not found", key)
	}
	return found.Items[0], nil
}

// repairIncident resolves an incident: variables first, then attempts, and at the end the incident. Each step may be repeated.
func (k *Kinds) repairIncident(
	ctx context.Context, a contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	if a.Kind == contract.ActionResolve {
		if item, err := k.setVariables(ctx, a, t); err != nil || !item.Done {
			return item, err
		}
	}
	if t.Job != 0 {
		if err := k.Engine.UpdateJobRetries(ctx, t.Job, a.Retries); err != nil && !action.IsGone(err) {
			return contract.ActionItem{}, err
		}
	}
	switch err := k.Engine.ResolveIncident(ctx, t.Incident); {
	case action.IsGone(err):
		return action.Gone(action.Succeeded("the incident is no longer open")), nil
	case err != nil:
		return contract.ActionItem{}, err
	}
	return action.Succeeded("the incident is resolved"), nil
}
