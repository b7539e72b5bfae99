package element

import (
	"cmp"
	"fmt"

	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// NoDecision says that no decision has this id.
func NoDecision(id string) string {
	return fmt.Sprintf("Expected to evaluate decision '%s', but no decision found for id '%[1]s'", id)
}

// DocumentScope lets an expression read the members of a document.
type DocumentScope record.Document

// Lookup implements feel.Scope.
func (d DocumentScope) Lookup(name string) (feel.Value, bool) {
	entry, ok := record.Document(d).Get(name)
	if !ok {
		return feel.Value{}, false
	}
	return feel.FromValidJSON(entry.Value), true
}

// EvaluateDecision evaluates a decision and records the event. v says who asks; the result and its trace are added to it.
func EvaluateDecision(s *step.Step, d *record.Decision, scope feel.Scope, v *record.DecisionEvaluation) (key int64, intent record.Intent) {
	v.DecisionKey, v.DecisionID, v.DecisionName, v.DecisionVersion = d.DecisionKey, d.DecisionID, d.DecisionName, d.Version
	v.DecisionRequirementsID, v.DecisionRequirementsKey, v.TenantID = d.DecisionRequirementsID, d.DecisionRequirementsKey, d.TenantID
	var result dmn.Result
	model, err := s.View.DecisionModel(d)
	if err == nil {
		result, err = evaluateModel(&s.Env, model, d.DecisionID, scope)
	}
	key, intent = s.NextKey(), record.DecisionEvaluationEvaluated
	var t trace
	v.DecisionOutput = t.json(result.Output)
	for i := range result.Decisions {
		one := t.decision(&result.Decisions[i])
		one.DecisionEvaluationInstanceKey, one.TenantID = fmt.Sprintf("%d-%d", key, i+1), d.TenantID
		sibling := func(other *record.Decision) bool { return other.DecisionRequirementsKey == d.DecisionRequirementsKey }
		if deployed := s.View.FindDecision(d.TenantID, one.DecisionID, sibling); deployed != nil {
			one.DecisionKey, one.DecisionVersion = deployed.DecisionKey, deployed.Version
		}
		v.EvaluatedDecisions = append(v.EvaluatedDecisions, one)
	}
	if t.size > maxResult {
		v.DecisionOutput, v.EvaluatedDecisions = "null", nil
		v.EvaluationFailureMessage = fmt.Sprintf("Expected to evaluate decision '%s', but its result and trace have more than %d bytes", d.DecisionID, maxResult)
	}
	if err != nil {
		v.EvaluationFailureMessage = err.Error()
	}
	if v.EvaluationFailureMessage != "" {
		intent, v.FailedDecisionID = record.DecisionEvaluationFailed, cmp.Or(result.FailedDecisionID, d.DecisionID)
	}
	s.Emit(key, intent, v)
	return key, intent
}

// evaluateModel evaluates strictly if the variables ask for that.
func evaluateModel(env *feel.Env, model *dmn.Model, id string, scope feel.Scope) (dmn.Result, error) {
	asked, _ := scope.Lookup(record.StrictVariable)
	strict, isBoolean := asked.AsBool()
	options, hasOptions := asked.AsContext()
	env.Strict = strict && isBoolean || hasOptions
	defer func() { env.Strict, env.Numeral = false, "" }()
	if !hasOptions {
		return model.Evaluate(env, id, scope)
	}
	amount, _ := options.Get(record.StrictAmount)
	env.Numeral, _ = amount.AsString()
	result, err := model.Evaluate(env, id, scope)
	named, _ := options.Get(record.StrictNames)
	if name := model.OnlyOutput(id); err == nil && name != "" && named.Equal(feel.Bool(true)) {
		result.Output = feel.NewContext(feel.Entry{Key: name, Value: result.Output})
	}
	return result, err
}

// trace turns the steps of an evaluation into their records and counts the bytes.
type trace struct{ size int }

func (t *trace) json(v feel.Value) string {
	if t.size > maxResult {
		return "" // the trace is dropped
	}
	const overhead = 32 // for the id and name beside the value
	text := v.AppendJSON(nil)
	t.size += len(text) + overhead
	return string(text)
}

func (t *trace) decision(d *dmn.EvaluatedDecision) record.EvaluatedDecision {
	one := record.EvaluatedDecision{
		DecisionID: d.ID, DecisionName: d.Name, DecisionKey: -1, DecisionVersion: -1, DecisionType: d.Type, DecisionOutput: t.json(d.Output),
	}
	for _, in := range d.Inputs {
		one.EvaluatedInputs = append(one.EvaluatedInputs, record.EvaluatedInput{InputID: in.ID, InputName: in.Name, InputValue: t.json(in.Value)})
	}
	for _, r := range d.Rules {
		rule := record.MatchedRule{RuleID: r.ID, RuleIndex: int32(r.Index)}
		for _, out := range r.Outputs {
			rule.EvaluatedOutputs = append(rule.EvaluatedOutputs, record.EvaluatedOutput{OutputID: out.ID, OutputName: out.Name, OutputValue: t.json(out.Value)})
		}
		one.MatchedRules = append(one.MatchedRules, rule)
	}
	return one
}
