package record

// The intents of an Escalation.
const (
	EscalationEscalated Intent = iota
	EscalationNotEscalated
)

var escalationIntents = []string{"ESCALATED", "NOT_ESCALATED"}

// Escalation reports where a thrown escalation was caught.
type Escalation struct {
	ProcessInstanceKey int64  `json:"processInstanceKey"`
	EscalationCode     string `json:"escalationCode"`
	ThrowElementID     string `json:"throwElementId"`
	CatchElementID     string `json:"catchElementId"` // empty if no event catches it
	TenantID           string `json:"tenantId"`
}

// ValueType implements Value.
func (*Escalation) ValueType() ValueType { return EscalationValue }

// Fields implements Value.
func (v *Escalation) Fields(c *Codec) {
	c.Int(&v.ProcessInstanceKey)
	c.String(&v.EscalationCode)
	c.String(&v.ThrowElementID)
	c.String(&v.CatchElementID)
	tenant(c, &v.TenantID)
}
