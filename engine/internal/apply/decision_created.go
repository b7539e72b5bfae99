package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// decisionCreated adds a decision.
func decisionCreated(t *state.Tables, r *record.Record) {
	t.InsertDecision(r.Value.(*record.Decision))
}
