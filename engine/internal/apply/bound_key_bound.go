package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// boundKeyBound has a key lead to an instance.
func boundKeyBound(t *state.Tables, r *record.Record) {
	t.InsertBoundKey(r.Key, r.Value.(*record.BoundKey))
}
