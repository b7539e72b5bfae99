package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// modification is the body of POST /v2/process-instances/{processInstanceKey}/modification.
type modification struct {
	Activate []struct {
		ElementID string `json:"elementId"`
		Ancestor  scope  `json:"ancestorElementInstanceKey"`
		Variables []struct {
			Variables json.RawMessage `json:"variables"`
			ScopeID   string          `json:"scopeId"` // the process without it
		} `json:"variableInstructions"`
	} `json:"activateInstructions"`
	Terminate []struct {
		ElementInstanceKey key         `json:"elementInstanceKey"`
		ElementID          unsupported `json:"elementId"`
	} `json:"terminateInstructions"`
	Move               unsupported `json:"moveInstructions"`
	OperationReference *long       `json:"operationReference"`
}

// scope is the key of an element instance, or "-1", with which clients leave the choice to the engine.
type scope int64

// UnmarshalJSON implements json.Unmarshaler.
func (s *scope) UnmarshalJSON(text []byte) error {
	if string(text) == `"-1"` {
		*s = -1
		return nil
	}
	return (*key)(s).UnmarshalJSON(text)
}

func (a *api) modifyProcessInstance(c *call) (any, error) {
	var body modification
	instance, err := c.keyed("processInstanceKey", &body)
	if err != nil {
		return nil, err
	}
	request := &gatewaypb.ModifyProcessInstanceRequest{ProcessInstanceKey: instance, OperationReference: body.OperationReference.reference()}
	for _, i := range body.Activate {
		activate := &gatewaypb.ModifyProcessInstanceRequest_ActivateInstruction{ElementId: i.ElementID, AncestorElementInstanceKey: int64(i.Ancestor)}
		for _, v := range i.Variables {
			activate.VariableInstructions = append(activate.VariableInstructions,
				&gatewaypb.ModifyProcessInstanceRequest_VariableInstruction{Variables: string(v.Variables), ScopeId: v.ScopeID})
		}
		request.ActivateInstructions = append(request.ActivateInstructions, activate)
	}
	for _, i := range body.Terminate {
		request.TerminateInstructions = append(request.TerminateInstructions,
			&gatewaypb.ModifyProcessInstanceRequest_TerminateInstruction{ElementInstanceKey: int64(i.ElementInstanceKey)})
	}
	_, err = a.Engine.ModifyProcessInstance(c.Context(), request)
	return nil, err
}
