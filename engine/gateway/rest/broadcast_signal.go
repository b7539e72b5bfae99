package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// signalBroadcast is the body of POST /v2/signals/broadcast.
type signalBroadcast struct {
	SignalName string          `json:"signalName"`
	Variables  json.RawMessage `json:"variables"`
	Tenant     tenant          `json:"tenantId"`
}

// signalResult is its response.
type signalResult struct {
	Key    int64  `json:"signalKey,string"`
	Tenant string `json:"tenantId"`
}

func (a *api) broadcastSignal(c *call) (any, error) {
	var body signalBroadcast
	if err := c.read(&body); err != nil {
		return nil, err
	}
	if body.SignalName == "" {
		return nil, invalid("signalName is missing")
	}
	response, err := a.Engine.BroadcastSignal(c.Context(), &gatewaypb.BroadcastSignalRequest{SignalName: body.SignalName, Variables: string(body.Variables)})
	if err != nil {
		return nil, err
	}
	return signalResult{response.GetKey(), response.GetTenantId()}, nil
}
