package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// conditionalEvaluationEvaluate starts an instance at each conditional start event whose condition holds for the given variables.
func conditionalEvaluationEvaluate(s *step.Step, command *record.Record) {
	v := *command.Value.(*record.ConditionalEvaluation)
	if v.ProcessDefinitionKey > 0 && s.View.Definition(v.ProcessDefinitionKey) == nil {
		s.Reject(command, record.NotFound, "Expected to evaluate conditional for process definition key '%d', but no such process was found.",
			v.ProcessDefinitionKey)
		return
	}
	for _, sub := range s.View.ConditionalStarts(v.TenantID) {
		if (v.ProcessDefinitionKey <= 0 || v.ProcessDefinitionKey == sub.ProcessDefinitionKey) && element.StartConditionHolds(s, sub, v.Variables) {
			v.StartedProcessInstances = append(v.StartedProcessInstances, record.StartedProcessInstance{
				ProcessDefinitionKey: sub.ProcessDefinitionKey,
				ProcessInstanceKey:   element.StartAt(s, sub.ProcessDefinitionKey, sub.CatchEventID, v.Variables),
			})
		}
	}
	key := s.NextKey()
	s.Emit(key, record.ConditionalEvaluationEvaluated, &v)
	s.Respond(key, record.ConditionalEvaluationEvaluated, &v)
}
