package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// failure is the body of POST /v2/jobs/{jobKey}/failure.
type failure struct {
	Retries      int32           `json:"retries"`
	ErrorMessage string          `json:"errorMessage"`
	RetryBackOff long            `json:"retryBackOff"` // ms
	Variables    json.RawMessage `json:"variables"`
	LeaseToken   unsupported     `json:"jobLeaseToken"`
}

// failJob fails a job. Without retries left there is an incident.
func (a *api) failJob(c *call) (any, error) {
	var body failure
	job, err := c.keyed("jobKey", &body)
	if err != nil {
		return nil, err
	}
	_, err = a.Engine.FailJob(c.Context(), &gatewaypb.FailJobRequest{
		JobKey: job, Retries: body.Retries, ErrorMessage: body.ErrorMessage, RetryBackOff: int64(body.RetryBackOff), Variables: string(body.Variables),
	})
	return nil, err
}
