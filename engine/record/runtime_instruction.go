package record

// RuntimeInstructionInterrupted is the only intent of a RuntimeInstruction.
const RuntimeInstructionInterrupted Intent = 0

var runtimeInstructionIntents = []string{"INTERRUPTED"}

// Instructed is the origin of a process instance that was created with runtime instructions.
const Instructed Origin = 1 << 7

// RuntimeInstruction records that an instruction terminates a process instance. The record's key is the process instance.
type RuntimeInstruction struct {
	ProcessInstanceKey int64  `json:"processInstanceKey"`
	ElementID          string `json:"elementId"` // the element that has ended
	TenantID           string `json:"tenantId"`
}

// ValueType implements Value.
func (*RuntimeInstruction) ValueType() ValueType { return RuntimeInstructionValue }

// Fields implements Value.
func (v *RuntimeInstruction) Fields(c *Codec) {
	c.Int(&v.ProcessInstanceKey)
	c.String(&v.ElementID)
	tenant(c, &v.TenantID)
}
