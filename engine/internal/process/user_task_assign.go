package process

import (
	"cmp"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// userTaskAssign replaces the assignee of a user task. An empty one unassigns it.
func userTaskAssign(s *step.Step, command *record.Record) {
	if task := openUserTask(s, command, command.Key, "assign"); task != nil {
		v := command.Value.(*record.UserTask)
		task.Action = cmp.Or(v.Action, "assign")
		element.BeginTransition(s, record.UserTaskAssigning, task.With(v, record.TaskAssignee))
	}
}
