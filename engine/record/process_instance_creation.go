package record

// The intents of a ProcessInstanceCreation.
const (
	ProcessInstanceCreationCreate Intent = iota
	ProcessInstanceCreationCreated
	ProcessInstanceCreationCreateWithAwaitingResult
)

var processInstanceCreationIntents = []string{"CREATE", "CREATED", "CREATE_WITH_AWAITING_RESULT"}

// ProcessInstanceCreation starts an instance at its none start event, or by start instructions. Either the definition's
// key is given, or its id and a version (-1 is the latest).
type ProcessInstanceCreation struct {
	BpmnProcessID        string   `json:"bpmnProcessId"`
	Version              int32    `json:"version"`
	ProcessDefinitionKey int64    `json:"processDefinitionKey"`
	ProcessInstanceKey   int64    `json:"processInstanceKey"`
	Variables            Document `json:"variables"`
	FetchVariables       []string `json:"fetchVariables"`
	TenantID             string   `json:"tenantId"`
	Tags                 []string `json:"tags"`
	// BusinessID names the instance in the caller's words (Zeebe 8.9); it does not make the
	// creation idempotent.
	BusinessID string `json:"businessId,omitempty"`
	// RequestID is the call that waits for the instance to complete, 0 if none does.
	RequestID uint64 `json:"-"`

	// These came with data format 2.
	StartInstructions   []StartInstruction    `json:"startInstructions,omitempty"`
	RuntimeInstructions []CreationInstruction `json:"runtimeInstructions,omitempty"`
}

// StartInstruction activates an element of a new instance in place of its none start event.
type StartInstruction struct {
	ElementID string `json:"elementId"`
}

// TerminateProcessInstance is the only type of a CreationInstruction.
const TerminateProcessInstance = "TERMINATE_PROCESS_INSTANCE"

// CreationInstruction is a runtime instruction: it takes effect when an element has completed or was terminated.
type CreationInstruction struct {
	Type           string `json:"type"`
	AfterElementID string `json:"afterElementId"`
}

// HasInstructions reports whether the creation has start or runtime instructions.
func (v *ProcessInstanceCreation) HasInstructions() bool {
	return len(v.StartInstructions)+len(v.RuntimeInstructions) > 0
}

// ValueType implements Value.
func (*ProcessInstanceCreation) ValueType() ValueType { return ProcessInstanceCreationValue }

// Fields implements Value.
func (v *ProcessInstanceCreation) Fields(c *Codec) {
	if c.head(v.HasInstructions()) {
		List(c, &v.StartInstructions, func(i *StartInstruction, c *Codec) { c.String(&i.ElementID) })
		List(c, &v.RuntimeInstructions, func(i *CreationInstruction, c *Codec) {
			c.String(&i.Type)
			c.String(&i.AfterElementID)
		})
	}
	c.String(&v.BpmnProcessID)
	c.Int32(&v.Version)
	c.Int(&v.ProcessDefinitionKey)
	c.Int(&v.ProcessInstanceKey)
	v.Variables.fields(c)
	c.Strings(&v.FetchVariables)
	tenant(c, &v.TenantID)
	c.Strings(&v.Tags)
	c.String(&v.BusinessID)
	c.Uint(&v.RequestID)
}
