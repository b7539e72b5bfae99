package reaper

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

type schemeAnswer = contract.Answer[contract.Result]

// schemeState serves contract.JobSchemeState. A scheme that does not answer is Unknown: the flow asks again.
func schemeState(scheme Scheme) sdk.Handler {
	type input = contract.Request[contract.SchemeStateRequest]
	return sdk.HandleWith(contract.JobSchemeState, sdk.Handling[input, schemeAnswer]{
		Do: func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[schemeAnswer] {
			result, err := scheme(ctx, job.Variables.Request)
			if err != nil {
				result = contract.Result{Outcome: contract.Unknown, Reason: "the scheme did not respond"}
			}
			return sdk.Done(schemeAnswer{Result: result})
		},
	})
}
