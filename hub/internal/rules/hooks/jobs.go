package hooks

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
)

// EvaluateAt evaluates decisions at a client's engine.
func EvaluateAt(client *sdk.Client) Evaluate {
	return func(ctx context.Context, decision string, variables []byte) ([]byte, string, error) {
		r, err := client.Gateway().EvaluateDecision(ctx, &gatewaypb.EvaluateDecisionRequest{DecisionId: decision, Variables: string(variables)})
		return []byte(r.GetDecisionOutput()), r.GetFailureMessage(), err
	}
}

// Handlers serve the jobs of payment-hooks and payment-notification.
func Handlers(client *sdk.Client, now func() time.Time, listed Attributes) []sdk.Handler {
	evaluate := EvaluateAt(client)
	return []sdk.Handler{
		handle(contract.JobHooksRun, func(ctx context.Context, r contract.HookRequest) (contract.HookRun, error) {
			run, err := Run(ctx, evaluate, listed, r)
			run.Digest = Digest(r.Hooks)
			return run, err
		}),
		handle(contract.JobHooksNotify, func(ctx context.Context, n contract.Notification) (contract.Notification, error) {
			return Notify(ctx, client, now(), n)
		}),
	}
}

// handle retries a failed call to the engine. Any other error is an incident.
func handle[In, Out any](jobType string, do func(context.Context, In) (Out, error)) sdk.Handler {
	return sdk.Handle(jobType, func(ctx context.Context, job sdk.Job[contract.Request[In]]) sdk.Outcome[contract.Answer[Out]] {
		out, err := do(ctx, job.Variables.Request)
		if err == nil {
			return sdk.Done(contract.Answer[Out]{Result: out})
		}
		if missing := (*BindingError)(nil); errors.As(err, &missing) {
			return sdk.Fatal[contract.Answer[Out]](fmt.Errorf("%w: deploy it, then resolve this incident", err))
		}
		if _, fromEngine := status.FromError(err); fromEngine {
			return sdk.Retryable[contract.Answer[Out]](err, 0)
		}
		return sdk.Fatal[contract.Answer[Out]](err)
	}, sdk.MaxJobs(64))
}
