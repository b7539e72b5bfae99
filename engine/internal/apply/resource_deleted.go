package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// resourceDeleted removes a resource that tasks can link.
func resourceDeleted(t *state.Tables, r *record.Record) {
	t.DeleteResource(r.Value.(*record.Resource))
}
