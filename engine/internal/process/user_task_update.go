package process

import (
	"cmp"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// userTaskUpdate changes the attributes of a user task that the command names.
func userTaskUpdate(s *step.Step, command *record.Record) {
	if task := openUserTask(s, command, command.Key, "update"); task != nil {
		v := command.Value.(*record.UserTask)
		task.Action = cmp.Or(v.Action, "update")
		element.BeginTransition(s, record.UserTaskUpdating, task.With(v, v.ChangedAttributes...))
	}
}

// updateTaskVariables sets variables at a user task, which is an update that its listeners may deny.
func updateTaskVariables(s *step.Step, command *record.Record, e *state.ElementInstance) {
	if task := openUserTask(s, command, e.UserTaskKey, "trigger update transition for"); task != nil {
		v := command.Value.(*record.VariableDocument)
		task.Request = record.TaskRequest{DocumentKey: s.NextKey(), Local: v.Local}
		s.Emit(task.Request.DocumentKey, record.VariableDocumentUpdating, v)
		element.BeginTransition(s, record.UserTaskUpdating, task.With(&record.UserTask{Variables: v.Variables}, record.TaskVariables))
	}
}
