package apply

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// messageSubscriptionMigrated updates a subscription. A correlation that is under way continues. Each process gets a buffered
// message once, so those that the source process has had count as had by the target: the instance would get them again.
func messageSubscriptionMigrated(t *state.Tables, r *record.Record) {
	v := r.Value.(*record.MessageSubscription)
	s := t.MessageSubscription(v.ElementInstanceKey, v.MessageName)
	var had []int64
	t.BufferedMessages(s.TenantID, s.MessageName, s.CorrelationKey, func(m *state.Message) bool {
		if t.MessageCorrelated(m.Key, s.BpmnProcessID) {
			had = append(had, m.Key)
		}
		return true
	})
	for _, message := range had {
		t.InsertMessageCorrelated(message, v.BpmnProcessID)
	}
	s.BpmnProcessID, s.IsInterrupting = v.BpmnProcessID, v.IsInterrupting
	t.PutMessageSubscription(s)
}
