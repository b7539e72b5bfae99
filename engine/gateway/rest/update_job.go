package rest

import "github.com/payhub/payhub/engine/gatewaypb"

// jobUpdate is the body of PATCH /v2/jobs/{jobKey}.
type jobUpdate struct {
	Changeset struct {
		Retries  *int32      `json:"retries"`
		Timeout  *long       `json:"timeout"` // ms from now
		Priority unsupported `json:"priority"`
	} `json:"changeset"`
	OperationReference *long       `json:"operationReference"`
	LeaseToken         unsupported `json:"jobLeaseToken"`
}

// updateJob changes retries, timeout or both. The timeout comes first: it can be refused, because nobody has the job, and
// then nothing was changed.
func (a *api) updateJob(c *call) (any, error) {
	var body jobUpdate
	job, err := c.keyed("jobKey", &body)
	if err != nil {
		return nil, err
	}
	retries, timeout := body.Changeset.Retries, body.Changeset.Timeout
	switch {
	case retries == nil && timeout == nil:
		return nil, invalid("changeset has neither retries nor timeout")
	case retries != nil && *retries < 1:
		return nil, invalid("changeset.retries is %d, expected 1 or more", *retries)
	}
	if timeout != nil {
		if _, err = a.Engine.UpdateJobTimeout(c.Context(), &gatewaypb.UpdateJobTimeoutRequest{JobKey: job, Timeout: int64(*timeout), OperationReference: body.OperationReference.reference()}); err != nil {
			return nil, err
		}
	}
	if retries != nil {
		_, err = a.Engine.UpdateJobRetries(c.Context(), &gatewaypb.UpdateJobRetriesRequest{JobKey: job, Retries: *retries, OperationReference: body.OperationReference.reference()})
	}
	return nil, err
}
