package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// processDeleted makes a process definition unavailable for new instances.
func processDeleted(t *state.Tables, r *record.Record) {
	t.DeleteProcess(r.Value.(*record.Process))
}
