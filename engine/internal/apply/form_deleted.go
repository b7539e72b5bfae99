package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// formDeleted removes a form.
func formDeleted(t *state.Tables, r *record.Record) {
	t.DeleteForm(r.Value.(*record.Form))
}
