package opsstore

import (
	"fmt"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// model projects decisions, their evaluations, linked resources and deleted processes, and reports whether r is one of these.
func (p projection) model(r *record.Record) bool {
	// Every partition records a resource. Only the one that made its key writes it.
	changed := func(key int64, deleted bool, created func()) {
		switch {
		case record.PartitionOf(key) != p.Partition:
		case deleted:
			p.Models.Deletions = append(p.Models.Deletions, ops.Deletion{Key: key, At: r.Timestamp})
		default:
			created()
		}
	}
	switch v := r.Value.(type) {
	case *record.Process:
		changed(v.ProcessDefinitionKey, r.Intent == record.ProcessDeleted, func() {})
		return r.Intent == record.ProcessDeleted
	case *record.DecisionRequirements:
		changed(v.DecisionRequirementsKey, r.Intent == record.DecisionRequirementsDeleted, func() {
			p.Models.Requirements = append(p.Models.Requirements, ops.DecisionRequirements{
				Key: v.DecisionRequirementsKey, ID: v.DecisionRequirementsID, Name: v.DecisionRequirementsName, Version: v.DecisionRequirementsVersion,
				ResourceName: v.ResourceName, XML: string(modelText(v.Resource)),
			})
		})
	case *record.Decision:
		changed(v.DecisionKey, r.Intent == record.DecisionDeleted, func() {
			p.Models.Decisions = append(p.Models.Decisions, ops.Decision{
				Key: v.DecisionKey, ID: v.DecisionID, Name: v.DecisionName, Version: v.Version,
				RequirementsKey: v.DecisionRequirementsKey, RequirementsID: v.DecisionRequirementsID,
			})
		})
	case *record.Resource:
		changed(v.ResourceKey, r.Intent == record.ResourceDeleted, func() {
			p.Models.Resources = append(p.Models.Resources, ops.Resource{
				Key: v.ResourceKey, ID: v.ResourceID, Version: v.Version, VersionTag: v.VersionTag, Name: v.ResourceName, Content: v.Content,
			})
		})
	case *record.DecisionEvaluation:
		p.evaluation(r, v)
	default:
		return false
	}
	return true
}

// evaluation adds a row for each evaluated decision. The last one has the failure, if there is one.
func (p projection) evaluation(r *record.Record, v *record.DecisionEvaluation) {
	decisions := v.EvaluatedDecisions
	if len(decisions) == 0 { // it failed before its first decision, or its trace was too large
		decisions = []record.EvaluatedDecision{{
			DecisionID: v.DecisionID, DecisionName: v.DecisionName, DecisionKey: v.DecisionKey, DecisionVersion: v.DecisionVersion,
			DecisionOutput: v.DecisionOutput,
		}}
	}
	for i := range decisions {
		d := &decisions[i]
		row := ops.DecisionInstance{
			ID: fmt.Sprintf("%d-%d", r.Key, i+1), EvaluationKey: r.Key, DecisionKey: max(0, d.DecisionKey), DecisionID: d.DecisionID,
			DecisionName: d.DecisionName, DecisionVersion: d.DecisionVersion, DecisionType: d.DecisionType, DefinitionKey: max(0, v.ProcessDefinitionKey),
			InstanceKey: max(0, v.ProcessInstanceKey), ElementKey: max(0, v.ElementInstanceKey), EvaluatedAt: r.Timestamp, Result: d.DecisionOutput,
		}
		if row.DecisionType != "DECISION_TABLE" && row.DecisionType != "LITERAL_EXPRESSION" {
			row.DecisionType = "UNKNOWN" // the clients' schema has no other types
		}
		if i == len(decisions)-1 {
			row.Failure = v.EvaluationFailureMessage
		}
		for _, in := range d.EvaluatedInputs {
			row.Trace.Inputs = append(row.Trace.Inputs, ops.DecisionValue{ID: in.InputID, Name: in.InputName, Value: in.InputValue})
		}
		for _, rule := range d.MatchedRules {
			matched := ops.MatchedRule{ID: rule.RuleID, Index: rule.RuleIndex}
			for _, out := range rule.EvaluatedOutputs {
				matched.Outputs = append(matched.Outputs, ops.DecisionValue{ID: out.OutputID, Name: out.OutputName, Value: out.OutputValue})
			}
			row.Trace.Rules = append(row.Trace.Rules, matched)
		}
		p.Models.Evaluations = append(p.Models.Evaluations, row)
	}
}
