package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// userTaskChanged ends a transition, finished or denied, after which the task is open.
func userTaskChanged(t *state.Tables, r *record.Record) {
	task := *r.Value.(*record.UserTask)
	task.Action, task.ChangedAttributes, task.Variables, task.DeniedReason, task.Request = "", nil, nil, "", record.TaskRequest{}
	t.PutUserTask(&state.UserTask{Task: task, State: record.UserTaskCreated})
}
