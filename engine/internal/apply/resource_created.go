package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// resourceCreated adds a resource that tasks can link.
func resourceCreated(t *state.Tables, r *record.Record) {
	t.InsertResource(r.Value.(*record.Resource))
}
