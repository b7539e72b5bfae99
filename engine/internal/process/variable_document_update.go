package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// variableDocumentUpdate sets variables from outside: on the scope itself, or each where the
// nearest scope has it. A limited worker's command has the key of its job, and the scope must be that job's task.
func variableDocumentUpdate(s *step.Step, command *record.Record) {
	v := *command.Value.(*record.VariableDocument)
	e := s.View.ElementInstance(v.ScopeKey)
	byWorker := command.Key > 0 && command.Key != v.ScopeKey
	// A user task stays terminating while a canceling listener has an incident, which may need a variable.
	if e == nil || byWorker && e.JobKey != command.Key || e.Terminating() && (e.UserTaskKey == 0 || e.JobKey != 0) {
		s.Reject(command, record.NotFound, "Expected to update variables for element with key '%d', but no such element was found", v.ScopeKey)
		return
	}
	definition, at := s.View.Element(e)
	reject := rejectProtected
	if byWorker && len(at.Outputs) == 0 { // The job's completion could set the same variables.
		reject = rejectConstant
	}
	if reject(s, command, e.ProcessInstanceKey, v.Variables) {
		return
	}
	if e.UserTaskKey != 0 && !e.Terminating() {
		updateTaskVariables(s, command, e)
		return
	}
	value := element.Value(definition, at, e)
	if v.Local {
		element.SetLocal(s, value, e.Key, v.Variables)
	} else {
		element.Propagate(s, value, e.Key, v.Variables)
	}
	key := s.NextKey()
	s.Emit(key, record.VariableDocumentUpdated, &v)
	s.Respond(key, record.VariableDocumentUpdated, &v)
}
