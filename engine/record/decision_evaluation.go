package record

// The intents of a DecisionEvaluation.
const (
	DecisionEvaluationEvaluated Intent = iota
	DecisionEvaluationFailed
	DecisionEvaluationEvaluate
)

var decisionEvaluationIntents = []string{"EVALUATED", "FAILED", "EVALUATE"}

// DecisionEvaluation is one evaluation of a decision, by a business rule task or for a client.
type DecisionEvaluation struct {
	DecisionKey              int64               `json:"decisionKey"`
	DecisionID               string              `json:"decisionId"`
	DecisionName             string              `json:"decisionName"`
	DecisionVersion          int32               `json:"decisionVersion"`
	DecisionRequirementsID   string              `json:"decisionRequirementsId"`
	DecisionRequirementsKey  int64               `json:"decisionRequirementsKey"`
	DecisionOutput           string              `json:"decisionOutput"` // JSON
	Variables                Document            `json:"variables"`      // of the command
	BpmnProcessID            string              `json:"bpmnProcessId"`
	ProcessDefinitionKey     int64               `json:"processDefinitionKey"`
	ProcessInstanceKey       int64               `json:"processInstanceKey"`
	ElementID                string              `json:"elementId"`
	ElementInstanceKey       int64               `json:"elementInstanceKey"`
	EvaluatedDecisions       []EvaluatedDecision `json:"evaluatedDecisions"`
	EvaluationFailureMessage string              `json:"evaluationFailureMessage"`
	FailedDecisionID         string              `json:"failedDecisionId"`
	TenantID                 string              `json:"tenantId"`
}

// ValueType implements Value.
func (*DecisionEvaluation) ValueType() ValueType { return DecisionEvaluationValue }

// Fields implements Value.
func (v *DecisionEvaluation) Fields(c *Codec) {
	c.Int(&v.DecisionKey)
	c.String(&v.DecisionID)
	c.String(&v.DecisionName)
	c.Int32(&v.DecisionVersion)
	c.String(&v.DecisionRequirementsID)
	c.Int(&v.DecisionRequirementsKey)
	c.String(&v.DecisionOutput)
	v.Variables.fields(c)
	c.String(&v.BpmnProcessID)
	c.Int(&v.ProcessDefinitionKey)
	c.Int(&v.ProcessInstanceKey)
	c.String(&v.ElementID)
	c.Int(&v.ElementInstanceKey)
	List(c, &v.EvaluatedDecisions, (*EvaluatedDecision).fields)
	c.String(&v.EvaluationFailureMessage)
	c.String(&v.FailedDecisionID)
	tenant(c, &v.TenantID)
}

// EvaluatedDecision is one step of an evaluation. A knowledge model has the key and version -1.
type EvaluatedDecision struct {
	DecisionEvaluationInstanceKey string           `json:"decisionEvaluationInstanceKey"`
	DecisionID                    string           `json:"decisionId"`
	DecisionName                  string           `json:"decisionName"`
	DecisionKey                   int64            `json:"decisionKey"`
	DecisionVersion               int32            `json:"decisionVersion"`
	DecisionType                  string           `json:"decisionType"`
	DecisionOutput                string           `json:"decisionOutput"` // JSON
	EvaluatedInputs               []EvaluatedInput `json:"evaluatedInputs"`
	MatchedRules                  []MatchedRule    `json:"matchedRules"`
	TenantID                      string           `json:"tenantId"`
}

func (v *EvaluatedDecision) fields(c *Codec) {
	c.String(&v.DecisionEvaluationInstanceKey)
	c.String(&v.DecisionID)
	c.String(&v.DecisionName)
	c.Int(&v.DecisionKey)
	c.Int32(&v.DecisionVersion)
	c.String(&v.DecisionType)
	c.String(&v.DecisionOutput)
	List(c, &v.EvaluatedInputs, (*EvaluatedInput).fields)
	List(c, &v.MatchedRules, (*MatchedRule).fields)
	tenant(c, &v.TenantID)
}

// EvaluatedInput is an input of a decision table with its value.
type EvaluatedInput struct {
	InputID    string `json:"inputId"`
	InputName  string `json:"inputName"`
	InputValue string `json:"inputValue"` // JSON
}

func (v *EvaluatedInput) fields(c *Codec) {
	c.String(&v.InputID)
	c.String(&v.InputName)
	c.String(&v.InputValue)
}

// MatchedRule is a rule of a decision table that matched.
type MatchedRule struct {
	RuleID           string            `json:"ruleId"`
	RuleIndex        int32             `json:"ruleIndex"` // from 1
	EvaluatedOutputs []EvaluatedOutput `json:"evaluatedOutputs"`
}

func (v *MatchedRule) fields(c *Codec) {
	c.String(&v.RuleID)
	c.Int32(&v.RuleIndex)
	List(c, &v.EvaluatedOutputs, (*EvaluatedOutput).fields)
}

// EvaluatedOutput is an output of a matched rule with its value.
type EvaluatedOutput struct {
	OutputID    string `json:"outputId"`
	OutputName  string `json:"outputName"`
	OutputValue string `json:"outputValue"` // JSON
}

func (v *EvaluatedOutput) fields(c *Codec) {
	c.String(&v.OutputID)
	c.String(&v.OutputName)
	c.String(&v.OutputValue)
}
