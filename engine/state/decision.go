package state

import (
	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/engine/record"
)

// InsertDecisionRequirements adds a DMN resource.
func (t *Tables) InsertDecisionRequirements(r *record.DecisionRequirements) {
	t.insertVersion(tableDecisionRequirements, r.TenantID, r.DecisionRequirementsID, r.DecisionRequirementsVersion, r.DecisionRequirementsKey, t.overlay.encode(r))
}

// DeleteDecisionRequirements removes a DMN resource.
func (t *Tables) DeleteDecisionRequirements(r *record.DecisionRequirements) {
	t.deleteVersion(tableDecisionRequirements, r.TenantID, r.DecisionRequirementsID, r.DecisionRequirementsVersion, r.DecisionRequirementsKey)
}

// DecisionRequirements finds a DMN resource by its key; nil if there is none.
func (v *View) DecisionRequirements(key int64) *record.DecisionRequirements {
	r, _ := load[record.DecisionRequirements](v, v.key(tableDecisionRequirements).num(key))
	return r
}

// FindDecisionRequirements finds the newest version of a DMN resource that matches, or any if matches is nil; nil if there is none.
func (v *View) FindDecisionRequirements(tenant, id string, matches func(*record.DecisionRequirements) bool) *record.DecisionRequirements {
	return newest(v, tableDecisionRequirements, tenant, id, matches)
}

// EachDecisionRequirements visits the DMN resources in the order of their keys, starting at from.
func (v *View) EachDecisionRequirements(from int64, visit func(*record.DecisionRequirements) bool) {
	eachFrom(v, tableDecisionRequirements, from, visit)
}

// InsertDecision adds a decision.
func (t *Tables) InsertDecision(r *record.Decision) {
	t.insertVersion(tableDecision, r.TenantID, r.DecisionID, r.Version, r.DecisionKey, t.overlay.encode(r))
}

// DeleteDecision removes a decision.
func (t *Tables) DeleteDecision(r *record.Decision) {
	t.deleteVersion(tableDecision, r.TenantID, r.DecisionID, r.Version, r.DecisionKey)
}

// FindDecision finds the newest version of a decision that matches, or any if matches is nil; nil if there is none.
func (v *View) FindDecision(tenant, id string, matches func(*record.Decision) bool) *record.Decision {
	return newest(v, tableDecision, tenant, id, matches)
}

// EachDecision visits the decisions in the order of their keys, starting at from.
func (v *View) EachDecision(from int64, visit func(*record.Decision) bool) {
	eachFrom(v, tableDecision, from, visit)
}

// Decision finds a decision by its key; nil if there is none.
func (v *View) Decision(key int64) *record.Decision {
	d, _ := load[record.Decision](v, v.key(tableDecision).num(key))
	return d
}

// DecisionModel returns the parsed resource of a deployed decision.
func (v *View) DecisionModel(d *record.Decision) (*dmn.Model, error) {
	r := v.DecisionRequirements(d.DecisionRequirementsKey)
	if model := v.definitions.models[string(r.Checksum)]; model != nil {
		return model, nil
	}
	model, err := dmn.Parse(r.ResourceName, r.Resource, dmn.Options{})
	if err == nil {
		v.definitions.models[string(r.Checksum)] = model
	}
	return model, err
}
