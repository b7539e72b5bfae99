package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// correlation is the body of POST /v2/messages/correlation.
type correlation struct {
	Name           string          `json:"name"`
	CorrelationKey string          `json:"correlationKey"`
	Variables      json.RawMessage `json:"variables"`
	Tenant         tenant          `json:"tenantId"`
	BusinessID     unsupported     `json:"businessId"`
}

// correlated is its answer: who got the message.
type correlated struct {
	MessageKey  int64  `json:"messageKey,string"`
	InstanceKey int64  `json:"processInstanceKey,string"`
	Tenant      string `json:"tenantId"`
}

// correlateMessage publishes a message that is not kept, and tells who got it. If nobody did it is gone, and the answer
// is 404.
func (a *api) correlateMessage(c *call) (any, error) {
	var body correlation
	if err := c.read(&body); err != nil {
		return nil, err
	}
	if body.Name == "" {
		return nil, invalid("name is missing: it identifies the message")
	}
	response, err := a.Engine.PublishWithOutcome(c.Context(), &enginepb.PublishWithOutcomeRequest{
		Name: body.Name, CorrelationKey: body.CorrelationKey, Variables: string(body.Variables),
	})
	if err != nil {
		return nil, err
	}
	instances := response.GetProcessInstanceKeys()
	if len(instances) == 0 {
		return nil, status.Errorf(codes.NotFound, "no subscription matches message %q with correlation key %q, and it is not buffered", body.Name, body.CorrelationKey)
	}
	return correlated{response.GetMessageKey(), instances[0], record.DefaultTenant}, nil
}
