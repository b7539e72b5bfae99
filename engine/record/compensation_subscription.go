package record

// The intents of a CompensationSubscription.
const (
	CompensationSubscriptionCreated Intent = iota
	CompensationSubscriptionTriggered
	CompensationSubscriptionCompleted
	CompensationSubscriptionDeleted
	CompensationSubscriptionMigrated
)

var compensationSubscriptionIntents = []string{"CREATED", "TRIGGERED", "COMPLETED", "DELETED", "MIGRATED"}

// CompensationSubscription is a completed activity that can be compensated: by its handler, or by those of the activities in it.
// The record's key is the subscription. The keys of the throw event and the handler are -1 until it is triggered.
type CompensationSubscription struct {
	TenantID                       string   `json:"tenantId"`
	ProcessInstanceKey             int64    `json:"processInstanceKey"`
	ProcessDefinitionKey           int64    `json:"processDefinitionKey"`
	CompensableActivityID          string   `json:"compensableActivityId"`
	ThrowEventID                   string   `json:"throwEventId"`
	ThrowEventInstanceKey          int64    `json:"throwEventInstanceKey"`
	CompensationHandlerID          string   `json:"compensationHandlerId"`
	CompensationHandlerInstanceKey int64    `json:"compensationHandlerInstanceKey"`
	CompensableActivityScopeKey    int64    `json:"compensableActivityScopeKey"`
	CompensableActivityInstanceKey int64    `json:"compensableActivityInstanceKey"`
	Variables                      Document `json:"variables"` // always empty
}

// ValueType implements Value.
func (*CompensationSubscription) ValueType() ValueType { return CompensationSubscriptionValue }

// Fields implements Value.
func (v *CompensationSubscription) Fields(c *Codec) {
	tenant(c, &v.TenantID)
	c.Int(&v.ProcessInstanceKey)
	c.Int(&v.ProcessDefinitionKey)
	c.String(&v.CompensableActivityID)
	c.String(&v.ThrowEventID)
	c.Int(&v.ThrowEventInstanceKey)
	c.String(&v.CompensationHandlerID)
	c.Int(&v.CompensationHandlerInstanceKey)
	c.Int(&v.CompensableActivityScopeKey)
	c.Int(&v.CompensableActivityInstanceKey)
	v.Variables.fields(c)
}
