package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// creation is the body of POST /v2/process-instances.
type creation struct {
	DefinitionID       string          `json:"processDefinitionId"`
	DefinitionVersion  *int32          `json:"processDefinitionVersion"` // the latest without it
	DefinitionKey      key             `json:"processDefinitionKey"`
	VersionTag         unsupported     `json:"processDefinitionVersionTag"`
	Variables          json.RawMessage `json:"variables"`
	Tenant             tenant          `json:"tenantId"`
	OperationReference *long           `json:"operationReference"`
	Start              []struct {
		ElementID string `json:"elementId"`
	} `json:"startInstructions"`
	Runtime []struct {
		Type           string `json:"type"`
		AfterElementID string `json:"afterElementId"`
	} `json:"runtimeInstructions"`
	AwaitCompletion bool     `json:"awaitCompletion"`
	FetchVariables  []string `json:"fetchVariables"`
	RequestTimeout  long     `json:"requestTimeout"` // ms
	Tags            []string `json:"tags"`
	BusinessID      *string  `json:"businessId"`
}

// created is its answer.
type created struct {
	DefinitionID      string          `json:"processDefinitionId"`
	DefinitionVersion int32           `json:"processDefinitionVersion"`
	DefinitionKey     int64           `json:"processDefinitionKey,string"`
	InstanceKey       int64           `json:"processInstanceKey,string"`
	Tenant            string          `json:"tenantId"`
	Variables         json.RawMessage `json:"variables"` // of the ended instance, if it was waited for
	Tags              []string        `json:"tags"`
	BusinessID        *string         `json:"businessId,omitempty"`
}

func (a *api) createProcessInstance(c *call) (any, error) {
	var body creation
	if err := c.read(&body); err != nil {
		return nil, err
	}
	for _, r := range body.Runtime {
		if r.Type != "" && r.Type != record.TerminateProcessInstance {
			return nil, invalid("runtimeInstructions: type is %q, expected %s", r.Type, record.TerminateProcessInstance)
		}
	}
	request := body.request()
	if body.AwaitCompletion {
		r, err := a.Engine.CreateProcessInstanceWithResult(c.Context(), &gatewaypb.CreateProcessInstanceWithResultRequest{
			Request: request, RequestTimeout: int64(body.RequestTimeout), FetchVariables: body.FetchVariables,
		})
		if err != nil {
			return nil, err
		}
		return created{
			r.GetBpmnProcessId(), r.GetVersion(), r.GetProcessDefinitionKey(), r.GetProcessInstanceKey(), r.GetTenantId(),
			document(r.GetVariables()), list(r.GetTags()), r.BusinessId,
		}, nil
	}
	r, err := a.Engine.CreateProcessInstance(c.Context(), request)
	if err != nil {
		return nil, err
	}
	return created{
		r.GetBpmnProcessId(), r.GetVersion(), r.GetProcessDefinitionKey(), r.GetProcessInstanceKey(), r.GetTenantId(),
		document(""), list(r.GetTags()), r.BusinessId,
	}, nil
}

func (b *creation) request() *gatewaypb.CreateProcessInstanceRequest {
	request := &gatewaypb.CreateProcessInstanceRequest{
		BpmnProcessId: b.DefinitionID, Version: -1, ProcessDefinitionKey: int64(b.DefinitionKey), Variables: string(b.Variables),
		OperationReference: b.OperationReference.reference(), Tags: b.Tags, BusinessId: b.BusinessID,
	}
	if b.DefinitionVersion != nil {
		request.Version = *b.DefinitionVersion
	}
	for _, s := range b.Start {
		request.StartInstructions = append(request.StartInstructions, &gatewaypb.ProcessInstanceCreationStartInstruction{ElementId: s.ElementID})
	}
	for _, r := range b.Runtime {
		request.RuntimeInstructions = append(request.RuntimeInstructions, &gatewaypb.ProcessInstanceCreationRuntimeInstruction{
			Instruction: &gatewaypb.ProcessInstanceCreationRuntimeInstruction_Terminate{
				Terminate: &gatewaypb.TerminateProcessInstanceInstruction{AfterElementId: r.AfterElementID},
			},
		})
	}
	return request
}

// list is never null in JSON.
func list[T any](items []T) []T {
	if items == nil {
		return []T{}
	}
	return items
}
