package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// boundKeyForgotten forgets a binding.
func boundKeyForgotten(t *state.Tables, r *record.Record) {
	t.DeleteBoundKey(r.Key)
}
