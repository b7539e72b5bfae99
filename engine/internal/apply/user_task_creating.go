package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// userTaskCreating adds a user task, which has no assignee yet.
func userTaskCreating(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.UserTask)
	task := &state.UserTask{Task: *v, State: r.Intent, Pending: *v, InitialAssignee: v.Assignee}
	task.Task.Assignee = ""
	t.PutUserTask(task)
	setProgress(t, v.ElementInstanceKey, state.Progress{UserTaskKey: r.Key})
}

func setProgress(t *state.Tables, instance int64, p state.Progress) {
	e := t.ElementInstance(instance)
	e.Progress = p
	t.PutElementInstance(e)
}
