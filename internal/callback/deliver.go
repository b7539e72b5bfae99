package callback

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Deliver serves contract.JobCallbackDeliver. A delivery that fails is repeated: after 1 s, 2 s, 4 s and so on, from the
// thirteenth time on hourly, for the 36 retries of the model about a day. The engine waits, so restarts change nothing.
// A receiver that gets an event twice knows it by its id.
func Deliver(caller *Caller) sdk.Handler {
	type input = contract.Request[contract.CallbackDelivery]
	type answer = struct{}
	return sdk.Handle(contract.JobCallbackDeliver, func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[answer] {
		err := caller.Deliver(ctx, job.Variables.Request)
		var refused *Refused
		switch {
		case err == nil:
			return sdk.Done(answer{})
		case errors.As(err, &refused):
			return sdk.Retryable[answer](err, refused.RetryAfter)
		}
		return sdk.Retryable[answer](err, 0) // a forbidden address too: names may point elsewhere tomorrow, and settings be mended
	}, sdk.MaxJobs(perNode), sdk.RetryBackoff(sdk.Backoff{Min: time.Second, Max: maxWait, Factor: 2}))
}
