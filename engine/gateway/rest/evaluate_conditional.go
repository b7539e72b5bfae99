package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// conditionalEvaluation is the body of POST /v2/conditionals/evaluation.
type conditionalEvaluation struct {
	ProcessDefinitionKey long            `json:"processDefinitionKey"`
	Variables            json.RawMessage `json:"variables"`
	Tenant               tenant          `json:"tenantId"`
}

// conditionalResult is its response.
type conditionalResult struct {
	ProcessInstances []instanceReference `json:"processInstances"`
}

type instanceReference struct {
	ProcessDefinitionKey int64 `json:"processDefinitionKey,string"`
	ProcessInstanceKey   int64 `json:"processInstanceKey,string"`
}

func (a *api) evaluateConditional(c *call) (any, error) {
	var body conditionalEvaluation
	if err := c.read(&body); err != nil {
		return nil, err
	}
	response, err := a.Engine.EvaluateConditional(c.Context(), &gatewaypb.EvaluateConditionalRequest{
		ProcessDefinitionKey: int64(body.ProcessDefinitionKey), Variables: string(body.Variables),
	})
	if err != nil {
		return nil, err
	}
	result := conditionalResult{ProcessInstances: []instanceReference{}}
	for _, started := range response.GetProcessInstances() {
		result.ProcessInstances = append(result.ProcessInstances, instanceReference{started.GetProcessDefinitionKey(), started.GetProcessInstanceKey()})
	}
	return result, nil
}
