package backoffice

import (
	"encoding/json"
	"net/http"

	"github.com/payhub/payhub/hub/ops"
)

// manyIncidents is the body of POST /api/v1/incidents/resolve: which ones, by their keys or by what they have in common.
type manyIncidents struct {
	mending
	Keys   []json.Number   `json:"incidentKeys"`
	Filter *incidentFilter `json:"filter"`
}

// incidentFilter chooses open incidents; empty fields want all.
type incidentFilter struct {
	ProcessID string `json:"processDefinitionId"`
	ElementID string `json:"elementId"`
	ErrorType string `json:"errorType"`
}

// resolveIncidents serves POST /api/v1/incidents/resolve: many at once, with a result for each.
func (a *instanceActions) resolveIncidents(r *request) (any, error) {
	var m manyIncidents
	if err := r.read(&m); err != nil {
		return nil, err
	}
	if (len(m.Keys) == 0) == (m.Filter == nil) {
		return nil, wrong("set either incidentKeys or filter")
	}
	incidents, err := a.chosenIncidents(r, m)
	if err != nil {
		return nil, err
	}
	p, err := m.plan(incidents)
	if err != nil {
		return nil, err
	}
	return a.perform(r, p)
}

func (a *instanceActions) chosenIncidents(r *request, m manyIncidents) (incidents []ops.Incident, err error) {
	if m.Filter != nil {
		found, err := a.store.Incidents(r.Context(), ops.IncidentFilter{
			State: "OPEN", ProcessID: m.Filter.ProcessID, ElementID: m.Filter.ElementID, ErrorType: m.Filter.ErrorType,
		}, ops.Page{Limit: maxTargets})
		if err == nil && found.Next != "" {
			err = refuse(http.StatusUnprocessableEntity, "narrow the filter, or split the request", "the filter matches more than %d incidents", maxTargets)
		}
		return found.Items, err
	}
	if len(m.Keys) > maxTargets {
		return nil, refuse(http.StatusUnprocessableEntity, "split the request", "the request has more than %d incidents", maxTargets)
	}
	for _, n := range m.Keys {
		key, err := keyOf("incidentKeys", n)
		if err != nil {
			return nil, err
		}
		incident, err := a.incident(r.Context(), key)
		if err != nil {
			return nil, err
		}
		incidents = append(incidents, incident)
	}
	return incidents, nil
}
