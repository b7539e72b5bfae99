package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// messageSubscriptionMigrated updates a subscription. A correlation that is under way continues.
func messageSubscriptionMigrated(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.MessageSubscription)
	s := t.MessageSubscription(v.ElementInstanceKey, v.MessageName)
	s.BpmnProcessID, s.IsInterrupting = v.BpmnProcessID, v.IsInterrupting
	t.PutMessageSubscription(s)
}
