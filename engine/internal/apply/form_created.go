package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// formCreated adds a form.
func formCreated(t *state.Tables, r *record.Record) {
	t.InsertForm(r.Value.(*record.Form))
}
