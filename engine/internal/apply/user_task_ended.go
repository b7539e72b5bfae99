package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// userTaskEnded removes a completed or canceled user task.
func userTaskEnded(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.UserTask)
	if r.Intent == record.UserTaskCompleted {
		waited(t, v.ProcessInstanceKey)
		t.NoteCompletion(v)
	}
	t.DeleteUserTask(r.Key)
	setProgress(t, v.ElementInstanceKey, state.Progress{})
}
