package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// userTaskCorrected changes the outcome of the current transition.
func userTaskCorrected(t *state.Tables, r *record.Record) {
	task := t.UserTask(r.Key)
	task.Pending = *r.Value.(*record.UserTask)
	t.PutUserTask(task)
}
