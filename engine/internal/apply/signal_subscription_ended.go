package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// signalSubscriptionEnded removes a subscription.
func signalSubscriptionEnded(t *state.Tables, r *record.Record) {
	t.DeleteSignalSubscription(&state.SignalSubscription{SignalSubscription: *r.Value.(*record.SignalSubscription), Key: r.Key})
}
