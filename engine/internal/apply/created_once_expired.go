package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// createdOnceExpired forgets an idempotency key and the journal of its instance.
func createdOnceExpired(t *state.Tables, r *record.Record) {
	t.DeleteJournal(r.Key)
	t.DeleteCreatedOnce(r.Value.(*record.CreatedOnce))
}
