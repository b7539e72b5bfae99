package executor

import (
	"cmp"
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// lease is how long a job stays with a worker that has died. The SDK extends it while the worker lives.
const lease = 8 * time.Second

// Output is what a money task sends to the engine, which takes the report out before it sets variables.
type Output struct {
	Report   *payment.Report          `json:"payhubReport,omitempty"`
	Prepared *contract.Prepared       `json:"prepared,omitempty"`
	Hooks    []contract.HookCall      `json:"paymentHooks,omitempty"`
	Outcome  *contract.PaymentOutcome `json:"paymentOutcome,omitempty"`
}

// Handlers serve every step, and the tasks that read facts.
func (e *Executor) Handlers() []sdk.Handler {
	handlers := []sdk.Handler{
		e.factHandler(contract.JobPaymentBalance, (*factTask).readBalance),
		e.factHandler(contract.JobPaymentTally, (*factTask).readTally),
	}
	for _, step := range contract.PaymentSteps() {
		options := []sdk.HandlerOption{sdk.Lease(lease)}
		if step != contract.StepSettle { // a backlog of retries must not keep new payments out
			options = append(options, sdk.Urgent())
		}
		handlers = append(handlers, sdk.HandleWith(string(step), sdk.Handling[input, Output]{
			Do: func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[Output] {
				in := job.Variables
				v, err := e.execute(ctx, step, in.Journal, in.payment)
				out := Output{Report: v.Report, Prepared: v.Prepared, Hooks: v.Hooks}
				if job.ProcessInstanceKey != in.Journal.Owner {
					out.Outcome = v.OutcomeForCaller(in.Outcome)
				}
				return cmp.Or(Malformed[Output](job.JobInfo, in.FailJob, v.Rejection), outcome(v, out, err))
			},
		}, options...))
	}
	return handlers
}

func outcome(v Verdict, out Output, err error) sdk.Outcome[Output] {
	switch {
	case err != nil:
		return sdk.Fatal[Output](err)
	case v.Wait != nil && v.Wait.Overloaded != "":
		return sdk.Queued(Output{Report: v.Report}, v.Wait.For, v.Wait.Reason, v.Wait.Overloaded)
	case v.Wait != nil:
		return sdk.Pending(Output{Report: v.Report}, v.Wait.For, v.Wait.Reason)
	case v.Rejection != nil:
		return sdk.RejectedWith[Output](sdk.Rejection{Code: string(v.Rejection.Code), Message: v.Rejection.Reason, Variables: out})
	}
	return sdk.Done(out)
}
