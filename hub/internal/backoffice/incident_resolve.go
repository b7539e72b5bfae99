package backoffice

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// mending is how incidents are mended.
type mending struct {
	why
	// Retries is how many attempts a failed job gets; 3 without.
	Retries *int32 `json:"retries"`
	// Variables are set first, in the scope of ElementInstanceKey, else in the instance.
	Variables          json.RawMessage `json:"variables"`
	ElementInstanceKey json.Number     `json:"elementInstanceKey"`
}

// standardRetries is how many attempts a job gets that failed for good.
const standardRetries = 3

// plan checks a mending of some incidents.
func (m mending) plan(incidents []ops.Incident) (p plan, err error) {
	p = plan{kind: contract.ActionRetry, reason: m.Reason, effect: "the incidents are resolved and their jobs are retried"}
	p.details.Retries = standardRetries
	if m.Retries != nil {
		if p.details.Retries = *m.Retries; p.details.Retries < 1 || p.details.Retries > 1000 {
			return p, wrong("retries must be from 1 to 1000")
		}
	}
	if len(m.Variables) > 0 && string(m.Variables) != "null" {
		if err := object("variables", m.Variables); err != nil {
			return p, err
		}
		p.kind, p.details.Variables = contract.ActionResolve, m.Variables
		p.effect = "the variables are set, the incidents are resolved and their jobs are retried"
	}
	if m.ElementInstanceKey != "" {
		if p.details.Scope, err = keyOf("elementInstanceKey", m.ElementInstanceKey); err != nil {
			return p, err
		}
	}
	for _, i := range incidents {
		if i.ResolvedAt == 0 {
			p.targets = append(p.targets, contract.ActionTarget{Instance: i.InstanceKey, Incident: i.Key, Job: i.JobKey})
		}
	}
	return p, nil
}

// resolveIncident serves POST /api/v1/incidents/{key}/resolve: a failed job is tried again, or an instance goes on where an
// expression failed, after its variables were mended.
func (a *instanceActions) resolveIncident(r *request) (any, error) {
	key, err := r.key("key", "an incident")
	if err != nil {
		return nil, err
	}
	var m mending
	if err := r.read(&m); err != nil {
		return nil, err
	}
	incident, err := a.incident(r.Context(), key)
	if err != nil {
		return nil, err
	}
	if incident.ResolvedAt != 0 {
		return nil, refuse(http.StatusConflict, "check for a newer incident", "incident %d is already resolved", key)
	}
	p, err := m.plan([]ops.Incident{incident})
	if err != nil {
		return nil, err
	}
	return a.perform(r, p)
}

// incident reads one incident.
func (a *instanceActions) incident(ctx context.Context, key int64) (ops.Incident, error) {
	found, err := a.store.Incidents(ctx, ops.IncidentFilter{Key: key}, ops.Page{})
	if err == nil && len(found.Items) == 0 {
		return ops.Incident{}, refuse(http.StatusNotFound, "the operations store lags slightly: retry in a second, or check the id", "incident %d was not found", key)
	}
	if err != nil {
		return ops.Incident{}, err
	}
	return found.Items[0], nil
}

// repairIncident resolves an incident: variables first, then attempts, and at the end the incident. Each step may be repeated.
func (a *instanceActions) repairIncident(
	ctx context.Context, action contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	if action.Kind == contract.ActionResolve {
		if item, err := a.setVariables(ctx, action, t); err != nil || !item.Done {
			return item, err
		}
	}
	if t.Job != 0 {
		if err := a.engine.UpdateJobRetries(ctx, t.Job, action.Retries); err != nil && !gone(err) {
			return contract.ActionItem{}, err
		}
	}
	switch err := a.engine.ResolveIncident(ctx, t.Incident); {
	case gone(err):
		return absent(succeeded("the incident is no longer open")), nil
	case err != nil:
		return contract.ActionItem{}, err
	}
	return succeeded("the incident is resolved"), nil
}
