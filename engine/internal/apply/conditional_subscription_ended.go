package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// conditionalSubscriptionEnded removes a subscription.
func conditionalSubscriptionEnded(t *state.Tables, r *record.Record) {
	t.DeleteConditionalSubscription(&state.ConditionalSubscription{ConditionalSubscription: *r.Value.(*record.ConditionalSubscription), Key: r.Key})
}
