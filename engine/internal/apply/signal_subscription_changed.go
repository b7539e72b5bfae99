package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// signalSubscriptionChanged stores a new or changed subscription.
func signalSubscriptionChanged(t *state.Tables, r *record.Record) {
	t.PutSignalSubscription(&state.SignalSubscription{SignalSubscription: *r.Value.(*record.SignalSubscription), Key: r.Key})
}
