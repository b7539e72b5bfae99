package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// thrown is the body of POST /v2/jobs/{jobKey}/error.
type thrown struct {
	ErrorCode    string          `json:"errorCode"`
	ErrorMessage string          `json:"errorMessage"`
	Variables    json.RawMessage `json:"variables"`
	LeaseToken   unsupported     `json:"jobLeaseToken"`
}

func (a *api) throwJobError(c *call) (any, error) {
	var body thrown
	job, err := c.keyed("jobKey", &body)
	if err != nil {
		return nil, err
	}
	if body.ErrorCode == "" {
		return nil, invalid("errorCode is missing: the event that catches the error is found by it")
	}
	_, err = a.Engine.ThrowError(c.Context(), &gatewaypb.ThrowErrorRequest{
		JobKey: job, ErrorCode: body.ErrorCode, ErrorMessage: body.ErrorMessage, Variables: string(body.Variables),
	})
	return nil, err
}
