package process

import (
	"cmp"
	"strings"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// userTaskClaim assigns a user task unless another user has it.
func userTaskClaim(s *step.Step, command *record.Record) {
	v := command.Value.(*record.UserTask)
	switch task := openUserTask(s, command, command.Key, "claim"); {
	case task == nil:
	case strings.TrimSpace(v.Assignee) == "":
		s.Reject(command, record.InvalidState, "Expected to claim user task with key '%d', but provided assignee is empty", command.Key)
	case task.Assignee != "" && !isAssignee(task, v.Assignee, v.UserID):
		s.Reject(command, record.InvalidState, "Expected to claim user task with key '%d', but it has already been assigned", command.Key)
	default:
		task.Action = cmp.Or(v.Action, "claim")
		element.BeginTransition(s, record.UserTaskClaiming, task.With(v, record.TaskAssignee))
	}
}
