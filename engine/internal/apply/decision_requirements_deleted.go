package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// decisionRequirementsDeleted removes a DMN resource.
func decisionRequirementsDeleted(t *state.Tables, r *record.Record) {
	t.DeleteDecisionRequirements(r.Value.(*record.DecisionRequirements))
}
