package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// messageMemoryRemembered remembers a message for longer than it is buffered.
func messageMemoryRemembered(t *state.Tables, r *record.Record) {
	t.InsertMessageMemory(r.Key, r.Value.(*record.MessageMemory))
}
