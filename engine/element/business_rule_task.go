package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
)

// businessRuleTask evaluates a deployed decision or, without one, has a worker do a job.
type businessRuleTask struct{ serviceTask }

func (t businessRuleTask) activate(x *Execution) *Failure {
	if x.Element.Decision == nil {
		return t.serviceTask.activate(x)
	}
	if failure := x.mapInputs(); failure != nil {
		return failure
	}
	decision, failure := x.calledDecision()
	if failure != nil {
		return failure
	}
	evaluation := &record.DecisionEvaluation{
		BpmnProcessID: x.Value.BpmnProcessID, ProcessDefinitionKey: x.Value.ProcessDefinitionKey,
		ProcessInstanceKey: x.Value.ProcessInstanceKey, ElementID: x.Element.ID, ElementInstanceKey: x.Key,
	}
	if _, intent := EvaluateDecision(x.Step, decision, x.seen(x.Key), evaluation); intent == record.DecisionEvaluationFailed {
		return &Failure{Type: record.ErrorTypeDecisionEvaluation, Message: evaluation.EvaluationFailureMessage}
	}
	var result record.Builder
	result.Add(x.Element.Decision.ResultVariable, 0, []byte(evaluation.DecisionOutput))
	document := result.Document()
	if failure := x.resultKeepsConstants(document); failure != nil {
		return failure
	}
	x.triggering(x.Element.ID, document)
	x.activated()
	x.requestCompletion()
	return nil
}

// calledDecision finds the version of a decision that the task is bound to.
func (x *Execution) calledDecision() (*record.Decision, *Failure) {
	called := x.Element.Decision
	id, failure := x.evalText(called.ID)
	if failure != nil {
		return nil, failure
	}
	decision := x.View.FindDecision(x.Value.TenantID, id, func(d *record.Decision) bool {
		return x.binds(called.Binding, called.VersionTag, d.VersionTag, d.DeploymentKey)
	})
	if decision != nil {
		return decision, nil
	}
	message := NoDecision(id)
	if called.Binding != bpmn.BindingLatest {
		message = x.notBound("evaluate", "decision", id, called.Binding, called.VersionTag)
	}
	return nil, &Failure{Type: record.ErrorTypeCalledDecision, Message: message}
}
