package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// processMessageSubscriptionMigrated points a subscription at another catch event.
func processMessageSubscriptionMigrated(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.ProcessMessageSubscription)
	s := t.ProcessMessageSubscription(v.ElementInstanceKey, v.MessageName)
	s.ProcessMessageSubscription = *v
	t.PutProcessMessageSubscription(s)
}
