package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// conditionalSubscriptionTriggered removes a subscription that triggers only once.
func conditionalSubscriptionTriggered(t *state.Tables, r *record.Record) {
	if r.Value.(*record.ConditionalSubscription).Interrupting {
		conditionalSubscriptionEnded(t, r)
	}
}
