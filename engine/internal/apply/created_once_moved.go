package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// createdOnceMoved stores the pointer of a key: first to its target partition, and then to its instance.
func createdOnceMoved(t *state.Tables, r *record.Record) {
	t.PutPointer(r.Value.(*record.CreatedOnce))
}

// createdOnceReleased deletes the pointer of a key.
func createdOnceReleased(t *state.Tables, r *record.Record) {
	t.DeletePointer(r.Value.(*record.CreatedOnce))
}
