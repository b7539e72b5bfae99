package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// conditionalSubscriptionChanged stores a new or changed subscription.
func conditionalSubscriptionChanged(t *state.Tables, r *record.Record) {
	t.PutConditionalSubscription(&state.ConditionalSubscription{ConditionalSubscription: *r.Value.(*record.ConditionalSubscription), Key: r.Key})
}
