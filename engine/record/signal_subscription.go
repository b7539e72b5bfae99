package record

// The intents of a SignalSubscription.
const (
	SignalSubscriptionCreated Intent = iota
	SignalSubscriptionDeleted
	SignalSubscriptionMigrated
)

var signalSubscriptionIntents = []string{"CREATED", "DELETED", "MIGRATED"}

// SignalSubscription is an event that waits for a signal. The record's key is the subscription.
type SignalSubscription struct {
	SignalName            string `json:"signalName"`
	ProcessDefinitionKey  int64  `json:"processDefinitionKey"`
	BpmnProcessID         string `json:"bpmnProcessId"`
	CatchEventID          string `json:"catchEventId"`
	CatchEventInstanceKey int64  `json:"catchEventInstanceKey"` // the element instance that waits; -1 for the start event of a process
	TenantID              string `json:"tenantId"`
}

// ValueType implements Value.
func (*SignalSubscription) ValueType() ValueType { return SignalSubscriptionValue }

// Fields implements Value.
func (v *SignalSubscription) Fields(c *Codec) {
	c.String(&v.SignalName)
	c.Int(&v.ProcessDefinitionKey)
	c.String(&v.BpmnProcessID)
	c.String(&v.CatchEventID)
	c.Int(&v.CatchEventInstanceKey)
	tenant(c, &v.TenantID)
}
