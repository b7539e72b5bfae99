package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// messageMemoryForgotten forgets a message.
func messageMemoryForgotten(t *state.Tables, r *record.Record) {
	t.DeleteMessageMemory(r.Key)
}
