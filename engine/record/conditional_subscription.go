package record

// The intents of a ConditionalSubscription.
const (
	ConditionalSubscriptionCreated Intent = iota
	ConditionalSubscriptionTrigger
	ConditionalSubscriptionTriggered
	ConditionalSubscriptionDeleted
	ConditionalSubscriptionMigrated
)

var conditionalSubscriptionIntents = []string{"CREATED", "TRIGGER", "TRIGGERED", "DELETED", "MIGRATED"}

// ConditionalSubscription is an event that waits for a condition. The record's key is the subscription. The keys of instances
// are -1 for the start event of a process.
type ConditionalSubscription struct {
	ScopeKey             int64    `json:"scopeKey"`
	ElementInstanceKey   int64    `json:"elementInstanceKey"`
	ProcessInstanceKey   int64    `json:"processInstanceKey"`
	ProcessDefinitionKey int64    `json:"processDefinitionKey"`
	BpmnProcessID        string   `json:"bpmnProcessId"`
	CatchEventID         string   `json:"catchEventId"`
	Interrupting         bool     `json:"interrupting"`
	Condition            string   `json:"condition"`
	VariableNames        []string `json:"variableNames"`
	VariableEvents       []string `json:"variableEvents"`
	TenantID             string   `json:"tenantId"`
}

// ValueType implements Value.
func (*ConditionalSubscription) ValueType() ValueType { return ConditionalSubscriptionValue }

// Fields implements Value.
func (v *ConditionalSubscription) Fields(c *Codec) {
	c.Int(&v.ScopeKey)
	c.Int(&v.ElementInstanceKey)
	c.Int(&v.ProcessInstanceKey)
	c.Int(&v.ProcessDefinitionKey)
	c.String(&v.BpmnProcessID)
	c.String(&v.CatchEventID)
	c.Bool(&v.Interrupting)
	c.String(&v.Condition)
	c.Strings(&v.VariableNames)
	c.Strings(&v.VariableEvents)
	tenant(c, &v.TenantID)
}
