package mojaloop

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// request is a job that sends something to the scheme and is done when it is sent: the answer is waited for by the flow.
type request[In any] struct {
	jobType string
	send    func(context.Context, sdk.JobInfo, In) error
	// answer is what the job sets when it was sent, or when it could not be and the flow's own timer is to decide.
	answer func(In) shape.Variables
	// refused, when set, tells the flow at once what it would else wait for in vain.
	refused func(context.Context, In, shape.ErrorInformation) error
	// must says that the flow has no timer for it: the job fails until it is sent.
	must bool
}

func (r request[In]) handler() sdk.Handler {
	return sdk.Handle(r.jobType, func(ctx context.Context, j sdk.Job[In]) sdk.Outcome[shape.Variables] {
		err := r.send(ctx, j.JobInfo, j.Variables)
		var no *Refusal
		if errors.As(err, &no) && r.refused != nil {
			err = r.refused(ctx, j.Variables, no.Information)
		}
		if err != nil && (r.must || j.Retries > 1) {
			return sdk.NotSent[shape.Variables](err)
		}
		if err != nil {
			j.Log.Warn("the scheme was not reached; the flow's timer decides when it is tried again", "error", err)
		}
		return sdk.Done(r.answer(j.Variables))
	})
}
