package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// boundKeyChanged keeps until when a binding is known, or that this is being asked for.
func boundKeyChanged(t *state.Tables, r *record.Record) {
	t.PutBoundKey(r.Key, r.Value.(*record.BoundKey))
}
