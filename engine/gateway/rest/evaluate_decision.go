package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// evaluation is the body of POST /v2/decision-definitions/evaluation.
type evaluation struct {
	ID        string          `json:"decisionDefinitionId"`
	Key       key             `json:"decisionDefinitionKey"`
	Variables json.RawMessage `json:"variables"`
	Tenant    tenant          `json:"tenantId"`
}

// decisionOutput is a decision with its result, which is JSON in a string.
type decisionOutput struct {
	ID      string `json:"decisionDefinitionId"`
	Name    string `json:"decisionDefinitionName"`
	Version int32  `json:"decisionDefinitionVersion"`
	Key     int64  `json:"decisionDefinitionKey,string"`
	Output  string `json:"output"`
	Tenant  string `json:"tenantId"`
}

// evaluated is the answer.
type evaluated struct {
	decisionOutput
	RequirementsID  string              `json:"decisionRequirementsId"`
	RequirementsKey int64               `json:"decisionRequirementsKey,string"`
	InstanceKey     int64               `json:"decisionInstanceKey,string"`
	EvaluationKey   int64               `json:"decisionEvaluationKey,string"`
	FailedID        string              `json:"failedDecisionDefinitionId,omitempty"`
	FailureMessage  string              `json:"failureMessage"`
	Decisions       []evaluatedDecision `json:"evaluatedDecisions"`
}

type evaluatedDecision struct {
	decisionOutput
	Type        string           `json:"decisionDefinitionType"`
	InstanceKey string           `json:"decisionEvaluationInstanceKey"`
	Inputs      []evaluatedInput `json:"evaluatedInputs"`
	Rules       []matchedRule    `json:"matchedRules"`
}

type evaluatedInput struct {
	ID    string `json:"inputId"`
	Name  string `json:"inputName"`
	Value string `json:"inputValue"`
}

type matchedRule struct {
	ID      string            `json:"ruleId"`
	Index   int32             `json:"ruleIndex"`
	Outputs []evaluatedOutput `json:"evaluatedOutputs"`
}

type evaluatedOutput struct {
	ID    string `json:"outputId"`
	Name  string `json:"outputName"`
	Value string `json:"outputValue"`
}

// evaluateDecision evaluates a deployed decision. A failed evaluation is a 200 with a failureMessage.
func (a *api) evaluateDecision(c *call) (any, error) {
	var body evaluation
	if err := c.read(&body); err != nil {
		return nil, err
	}
	if (body.ID == "") == (body.Key == 0) {
		return nil, invalid("expected exactly one of decisionDefinitionId and decisionDefinitionKey")
	}
	r, err := a.Engine.EvaluateDecision(c.Context(), &gatewaypb.EvaluateDecisionRequest{
		DecisionId: body.ID, DecisionKey: int64(body.Key), Variables: string(body.Variables),
	})
	if err != nil {
		return nil, err
	}
	answer := evaluated{
		decisionOutput{r.GetDecisionId(), r.GetDecisionName(), r.GetDecisionVersion(), r.GetDecisionKey(), r.GetDecisionOutput(), r.GetTenantId()},
		r.GetDecisionRequirementsId(), r.GetDecisionRequirementsKey(), r.GetDecisionEvaluationKey(), r.GetDecisionEvaluationKey(),
		r.GetFailedDecisionId(), r.GetFailureMessage(),
		[]evaluatedDecision{},
	}
	for _, d := range r.GetEvaluatedDecisions() {
		answer.Decisions = append(answer.Decisions, evaluatedDecisionOf(d))
	}
	return answer, nil
}

func evaluatedDecisionOf(d *gatewaypb.EvaluatedDecision) evaluatedDecision {
	one := evaluatedDecision{
		decisionOutput{d.GetDecisionId(), d.GetDecisionName(), d.GetDecisionVersion(), d.GetDecisionKey(), d.GetDecisionOutput(), d.GetTenantId()},
		d.GetDecisionType(), d.GetDecisionEvaluationInstanceKey(),
		[]evaluatedInput{},
		[]matchedRule{},
	}
	for _, in := range d.GetEvaluatedInputs() {
		one.Inputs = append(one.Inputs, evaluatedInput{in.GetInputId(), in.GetInputName(), in.GetInputValue()})
	}
	for _, r := range d.GetMatchedRules() {
		rule := matchedRule{r.GetRuleId(), r.GetRuleIndex(), []evaluatedOutput{}}
		for _, out := range r.GetEvaluatedOutputs() {
			rule.Outputs = append(rule.Outputs, evaluatedOutput{out.GetOutputId(), out.GetOutputName(), out.GetOutputValue()})
		}
		one.Rules = append(one.Rules, rule)
	}
	return one
}
