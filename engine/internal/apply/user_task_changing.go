package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// userTaskChanging begins a transition. Only canceling can replace one that is in progress.
func userTaskChanging(t *state.Tables, r *record.Record) {
	task := t.UserTask(r.Key)
	task.State, task.Pending = r.Intent, *r.Value.(*record.UserTask)
	t.PutUserTask(task)
	setProgress(t, task.Task.ElementInstanceKey, state.Progress{UserTaskKey: r.Key})
}
