package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// createdOnceKept moves the expiry of an idempotency key. The record does not repeat the instance's variables.
func createdOnceKept(t *state.Tables, r *record.Record) {
	once := t.CreatedOnceOf(r.Key)
	t.DeleteCreatedOnce(once)
	once.Expiry = r.Value.(*record.CreatedOnce).Expiry
	t.PutCreatedOnce(once)
}
