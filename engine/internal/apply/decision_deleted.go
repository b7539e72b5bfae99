package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// decisionDeleted removes a decision.
func decisionDeleted(t *state.Tables, r *record.Record) {
	t.DeleteDecision(r.Value.(*record.Decision))
}
