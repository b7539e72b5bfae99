package record

// The intents of an AdHocSubProcessInstruction.
const (
	AdHocSubProcessInstructionActivate Intent = iota
	AdHocSubProcessInstructionActivated
	AdHocSubProcessInstructionComplete
	AdHocSubProcessInstructionCompleted
)

var adHocSubProcessInstructionIntents = []string{"ACTIVATE", "ACTIVATED", "COMPLETE", "COMPLETED"}

// AdHocSubProcessInstruction activates elements of an ad-hoc sub-process, or completes it.
type AdHocSubProcessInstruction struct {
	AdHocSubProcessInstanceKey   int64          `json:"adHocSubProcessInstanceKey"`
	ActivateElements             []AdHocElement `json:"activateElements"`
	CancelRemainingInstances     bool           `json:"cancelRemainingInstances"`
	CompletionConditionFulfilled bool           `json:"completionConditionFulfilled"`
	TenantID                     string         `json:"tenantId"`
}

// ValueType implements Value.
func (*AdHocSubProcessInstruction) ValueType() ValueType { return AdHocSubProcessInstructionValue }

// Fields implements Value.
func (v *AdHocSubProcessInstruction) Fields(c *Codec) {
	c.Int(&v.AdHocSubProcessInstanceKey)
	List(c, &v.ActivateElements, (*AdHocElement).Fields)
	c.Bool(&v.CancelRemainingInstances)
	c.Bool(&v.CompletionConditionFulfilled)
	tenant(c, &v.TenantID)
}

// AdHocElement is an element of an ad-hoc sub-process to activate, with its local variables.
type AdHocElement struct {
	ElementID string   `json:"elementId"`
	Variables Document `json:"variables"`
}

// Fields passes the fields to the codec.
func (v *AdHocElement) Fields(c *Codec) {
	c.String(&v.ElementID)
	v.Variables.fields(c)
}
