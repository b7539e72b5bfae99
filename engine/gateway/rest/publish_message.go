package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// publication is the body of POST /v2/messages/publication.
type publication struct {
	Name           string          `json:"name"`
	CorrelationKey string          `json:"correlationKey"`
	TimeToLive     long            `json:"timeToLive"` // ms
	MessageID      string          `json:"messageId"`
	Variables      json.RawMessage `json:"variables"`
	Tenant         tenant          `json:"tenantId"`
	BusinessID     unsupported     `json:"businessId"`
}

// published is its answer.
type published struct {
	Key    int64  `json:"messageKey,string"`
	Tenant string `json:"tenantId"`
}

func (a *api) publishMessage(c *call) (any, error) {
	var body publication
	if err := c.read(&body); err != nil {
		return nil, err
	}
	if body.Name == "" {
		return nil, invalid("name is missing: it identifies the message")
	}
	response, err := a.Engine.PublishMessage(c.Context(), &gatewaypb.PublishMessageRequest{
		Name: body.Name, CorrelationKey: body.CorrelationKey, TimeToLive: int64(body.TimeToLive), MessageId: body.MessageID, Variables: string(body.Variables),
	})
	if err != nil {
		return nil, err
	}
	return published{response.GetKey(), response.GetTenantId()}, nil
}
