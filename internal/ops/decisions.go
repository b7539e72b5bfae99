package ops

import (
	"context"
	"encoding/json"
)

// DecisionRequirements is a deployed DMN resource.
type DecisionRequirements struct {
	Key          int64
	ID, Name     string
	Version      int32
	ResourceName string
	XML          string // not in lists
}

// Decision is a deployed version of a decision.
type Decision struct {
	Key             int64
	ID, Name        string
	Version         int32
	RequirementsKey int64
	RequirementsID  string
}

// DecisionInstance is one decision of an evaluation. Keys that do not apply are 0.
type DecisionInstance struct {
	ID              string // the evaluation's key, a dash, and the decision's number in it
	EvaluationKey   int64
	DecisionKey     int64
	DecisionID      string
	DecisionName    string
	DecisionVersion int32
	DecisionType    string
	DefinitionKey   int64
	InstanceKey     int64
	ElementKey      int64
	EvaluatedAt     int64
	Failure         string        // empty unless this decision failed
	Result          string        // JSON
	Trace           DecisionTrace // not in lists
}

// DecisionTrace shows how a decision table reached its result.
type DecisionTrace struct {
	Inputs []DecisionValue `json:"inputs"`
	Rules  []MatchedRule   `json:"rules"`
}

// DecisionValue is an evaluated input or output.
type DecisionValue struct {
	ID    string `json:"id"`
	Name  string `json:"name"`
	Value string `json:"value"` // JSON
}

// MatchedRule is a rule that matched, with its outputs.
type MatchedRule struct {
	ID      string          `json:"id"`
	Index   int32           `json:"index"` // from 1
	Outputs []DecisionValue `json:"outputs"`
}

var requirementsList = listing[DecisionRequirements]{
	columns: "key, id, name, version, resource_name", table: "(SELECT * FROM decision_requirements WHERE deleted_at = 0) AS deployed", key: "key",
	sorts: map[string]order{"decisionRequirementsKey": {column: "key"}}, first: "decisionRequirementsKey",
	scan: func(r row, d *DecisionRequirements) error {
		return r.Scan(&d.Key, &d.ID, &d.Name, &d.Version, &d.ResourceName)
	},
}

var requirementsFields = fields{
	"decisionRequirementsKey": {column: "key"}, "decisionRequirementsId": {column: "id", is: texts}, "decisionRequirementsName": {column: "name", is: texts},
	"version": {column: "version"}, "resourceName": {column: "resource_name", is: texts}, "tenantId": tenant,
}

// DecisionRequirements lists the deployed DMN resources that match, without their models.
func (f Finder) DecisionRequirements(ctx context.Context, t Terms, p Page) (List[DecisionRequirements], error) {
	return find(ctx, f.store, requirementsList, requirementsFields, t, p)
}

// DecisionXML returns the model of a DMN resource or of a decision, even a deleted one; or ErrNotFound.
func (f Finder) DecisionXML(ctx context.Context, key int64) (xml string, err error) {
	err = f.store.one(ctx, "SELECT xml FROM decision_requirements WHERE key = ? OR key = (SELECT requirements_key FROM decisions WHERE key = ?)",
		[]any{key, key}, func(r row) error { return r.Scan(&xml) })
	return xml, err
}

var decisionList = listing[Decision]{
	columns: "key, id, name, version, requirements_key, requirements_id", table: "(SELECT * FROM decisions WHERE deleted_at = 0) AS deployed", key: "key",
	sorts: map[string]order{"decisionDefinitionKey": {column: "key"}}, first: "decisionDefinitionKey",
	scan: func(r row, d *Decision) error {
		return r.Scan(&d.Key, &d.ID, &d.Name, &d.Version, &d.RequirementsKey, &d.RequirementsID)
	},
}

var decisionFields = fields{
	"decisionDefinitionKey": {column: "key"}, "decisionDefinitionId": {column: "id", is: texts}, "name": {column: "name", is: texts},
	"version": {column: "version"}, "decisionRequirementsKey": {column: "requirements_key"}, "decisionRequirementsId": {column: "requirements_id", is: texts},
	"isLatestVersion": {column: "version = (SELECT max(version) FROM decisions WHERE decisions.id = deployed.id AND decisions.deleted_at = 0)", is: flags},
	"tenantId":        tenant,
}

// Decisions lists the deployed decisions that match.
func (f Finder) Decisions(ctx context.Context, t Terms, p Page) (List[Decision], error) {
	return find(ctx, f.store, decisionList, decisionFields, t, p)
}

var decisionInstanceList = listing[DecisionInstance]{
	columns: `id, evaluation_key, decision_key, decision_id, decision_name, decision_version, decision_type, definition_key, instance_key, element_key,
	evaluated_at, failure, result`,
	table: "decision_instances", key: "key", sorts: map[string]order{"decisionEvaluationKey": {column: "evaluation_key"}}, first: "decisionEvaluationKey",
	groupings: []grouping{
		{
			column: "decision_key", sqlType: "BIGINT", orders: []string{"decisionEvaluationKey", "evaluationDate"},
			fields:  []string{"decisionDefinitionKey", "decisionDefinitionId", "decisionDefinitionName", "decisionDefinitionVersion"},
			indexed: "decision_key <> 0", rest: []part{{where: "decision_key = 0"}}, // The decision of a failed evaluation may not exist.
		},
		{
			column: sortedText("failure"), sqlType: "TEXT", fields: []string{"evaluationFailure"},
			indexed: "failure <> ''", rest: []part{{where: "failure = ''"}},
		},
	},
	scan: func(r row, d *DecisionInstance) error {
		return r.Scan(&d.ID, &d.EvaluationKey, &d.DecisionKey, &d.DecisionID, &d.DecisionName, &d.DecisionVersion, &d.DecisionType,
			&d.DefinitionKey, &d.InstanceKey, &d.ElementKey, &d.EvaluatedAt, &d.Failure, &d.Result)
	},
}

var decisionInstanceFields = fields{
	"decisionEvaluationInstanceKey": {column: "id", is: texts}, "decisionEvaluationKey": {column: "evaluation_key"},
	"decisionDefinitionKey": {column: "decision_key"}, "decisionDefinitionId": {column: "decision_id", is: texts},
	"decisionDefinitionName": {column: "decision_name", is: texts}, "decisionDefinitionVersion": {column: "decision_version"},
	"decisionDefinitionType": {column: "decision_type", is: texts}, "processDefinitionKey": {column: "definition_key"},
	"processInstanceKey": {column: "instance_key"}, "elementInstanceKey": {column: "element_key"}, "evaluationDate": {column: "evaluated_at"},
	"evaluationFailure": {column: "failure", is: texts, masked: "evaluationFailure"}, "tenantId": tenant,
	"state": {
		column: "CASE WHEN failure = '' THEN 0 ELSE 1 END", is: texts,
		states: []state{{"EVALUATED", "failure = ''"}, {"FAILED", "failure <> ''"}},
		parts:  []part{{where: "failure = ''", sortedBy: "key"}, {where: "failure <> ''", sortedBy: "key"}},
	},
}

// DecisionInstances lists the evaluated decisions that match, without their traces.
func (f Finder) DecisionInstances(ctx context.Context, t Terms, p Page) (List[DecisionInstance], error) {
	t, err := ownedEvaluations.narrow(ctx, f.store, t, p.Sort == "evaluationDate" && t.areOnlyOn("evaluationDate", "state"))
	if err != nil {
		return List[DecisionInstance]{}, err
	}
	return find(ctx, f.store, decisionInstanceList, decisionInstanceFields, t, p)
}

// DecisionInstance returns an evaluated decision with its trace, or ErrNotFound.
func (f Finder) DecisionInstance(ctx context.Context, id string) (d DecisionInstance, err error) {
	where := []any{storable(id)}
	err = f.store.one(ctx, "SELECT "+decisionInstanceList.columns+" FROM decision_instances WHERE id = ?", where, func(r row) error { return decisionInstanceList.scan(r, &d) })
	if err != nil {
		return d, err
	}
	var trace string
	if err := f.store.one(ctx, "SELECT trace FROM decision_instances WHERE id = ?", where, func(r row) error { return r.Scan(&trace) }); err != nil {
		return d, err
	}
	err = json.Unmarshal([]byte(trace), &d.Trace)
	return d, err
}

// forgetEvaluations deletes some of the evaluations by clients from before a time, and counts them. Those of an instance are
// deleted with it.
func (s *Store) forgetEvaluations(ctx context.Context, before int64) (int, error) {
	var keys []int64
	err := s.each(ctx, "SELECT key FROM decision_instances WHERE instance_key = 0 AND evaluated_at < ? LIMIT ?", []any{before, retentionStep}, func(r row) error {
		keys = append(keys, 0)
		return r.Scan(&keys[len(keys)-1])
	})
	if err != nil || len(keys) == 0 {
		return 0, err
	}
	return len(keys), s.updateAside(ctx, func(t *transaction) { deleteKeyed(t, []keyedTable{{"decision_instances", "key"}}, keys) })
}
