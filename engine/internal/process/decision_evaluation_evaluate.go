package process

import (
	"fmt"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// decisionEvaluationEvaluate evaluates the latest version of a decision id or, without an id, the decision of a key. A failed
// evaluation is an event, not a rejection.
func decisionEvaluationEvaluate(s *step.Step, command *record.Record) {
	v := command.Value.(*record.DecisionEvaluation)
	var decision *record.Decision
	switch {
	case v.DecisionID != "":
		decision = s.View.FindDecision(v.TenantID, v.DecisionID, nil)
	case v.DecisionKey > 0:
		decision = s.View.Decision(v.DecisionKey)
	default:
		s.Reject(command, record.InvalidArgument, "Expected either a decision id or a valid decision key, but none provided")
		return
	}
	if decision == nil || decision.TenantID != v.TenantID {
		s.Reject(command, record.NotFound, "%s", noDecision(v))
		return
	}
	evaluation := &record.DecisionEvaluation{ProcessDefinitionKey: -1, ProcessInstanceKey: -1, ElementInstanceKey: -1}
	key, intent := element.EvaluateDecision(s, decision, element.DocumentScope(v.Variables), evaluation)
	s.Respond(key, intent, evaluation)
}

func noDecision(v *record.DecisionEvaluation) string {
	if v.DecisionID != "" {
		return element.NoDecision(v.DecisionID)
	}
	return fmt.Sprintf("Expected to evaluate decision '%d', but no decision found for key '%[1]d'", v.DecisionKey)
}
