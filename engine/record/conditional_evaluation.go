package record

// The intents of a ConditionalEvaluation.
const (
	ConditionalEvaluationEvaluate Intent = iota
	ConditionalEvaluationEvaluated
)

var conditionalEvaluationIntents = []string{"EVALUATE", "EVALUATED"}

// ConditionalEvaluation starts an instance at each conditional start event whose condition holds for some variables.
type ConditionalEvaluation struct {
	ProcessDefinitionKey    int64                    `json:"processDefinitionKey"` // -1 for all processes
	Variables               Document                 `json:"variables"`
	StartedProcessInstances []StartedProcessInstance `json:"startedProcessInstances"`
	TenantID                string                   `json:"tenantId"`
}

// ValueType implements Value.
func (*ConditionalEvaluation) ValueType() ValueType { return ConditionalEvaluationValue }

// Fields implements Value.
func (v *ConditionalEvaluation) Fields(c *Codec) {
	c.Int(&v.ProcessDefinitionKey)
	v.Variables.fields(c)
	List(c, &v.StartedProcessInstances, (*StartedProcessInstance).Fields)
	tenant(c, &v.TenantID)
}

// StartedProcessInstance is an instance that a condition has started.
type StartedProcessInstance struct {
	ProcessDefinitionKey int64 `json:"processDefinitionKey"`
	ProcessInstanceKey   int64 `json:"processInstanceKey"`
}

// Fields passes the fields to the codec.
func (v *StartedProcessInstance) Fields(c *Codec) {
	c.Int(&v.ProcessDefinitionKey)
	c.Int(&v.ProcessInstanceKey)
}
