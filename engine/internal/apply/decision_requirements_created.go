package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// decisionRequirementsCreated adds a DMN resource.
func decisionRequirementsCreated(t *state.Tables, r *record.Record) {
	t.InsertDecisionRequirements(r.Value.(*record.DecisionRequirements))
}
