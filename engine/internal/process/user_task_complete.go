package process

import (
	"cmp"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// userTaskComplete completes a user task; its element instance continues with the command's variables.
func userTaskComplete(s *step.Step, command *record.Record) {
	v := command.Value.(*record.UserTask)
	if task := openUserTask(s, command, command.Key, "complete"); task != nil && !rejectProtected(s, command, task.ProcessInstanceKey, v.Variables) {
		task.Action, task.Variables = cmp.Or(v.Action, "complete"), v.Variables
		task.Actor = v.Actor
		element.BeginTransition(s, record.UserTaskCompleting, task)
	}
}

// openUserTask finds a user task that is in no transition. Otherwise it rejects the command and returns nil. A task whose
// termination is only deferred counts as gone.
func openUserTask(s *step.Step, command *record.Record, key int64, verb string) *record.UserTask {
	switch task := s.View.UserTask(key); {
	case task != nil && task.State != record.UserTaskCreated:
		s.Reject(command, record.InvalidState, "Expected to %s user task with key '%d', but it is in state '%s'", verb, key,
			record.UserTaskValue.IntentName(task.State))
	case task == nil || !element.Waits(s, task.Task.ElementInstanceKey):
		s.Reject(command, record.NotFound, noUserTask, verb, key)
	default:
		why := cmp.Or(whyForbiddenByDistinct(s, command, &task.Task), whyForbidden(command, &task.Task))
		if why == "" {
			return &task.Task
		}
		s.Reject(command, record.Forbidden, "Expected to %s user task with key '%d', but %s", verb, key, why)
	}
	return nil
}

const noUserTask = "Expected to %s user task with key '%d', but no such user task was found"
