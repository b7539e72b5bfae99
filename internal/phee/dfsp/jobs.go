// Package dfsp is the part of the Mojaloop adapter for flows without legs, which send, receive and convert by their own jobs. Only stored
// payments and copies of the retired flows still have these jobs.
package dfsp

import (
	"context"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Handlers serves the adapter's job types, and those of this package.
func Handlers(all mojaloop.Participants, engine mojaloop.JobEngine) []sdk.Handler {
	return mojaloop.Handlers(all, engine,
		transferPrepare(all), transferQuery(all), transferCheck(all, engine), transferAnswer(all, engine),
		exchangeAsk(all, engine), exchangeReserve(all, engine))
}

// answer is what the jobs write.
type answer struct {
	Result contract.SchemeResult `json:"result"`
	// Credit replaces the flow's own variable; see fulfilAndConfirm.
	Credit *contract.Result `json:"credit,omitempty"`
}

// task is one job of one participant.
type task struct {
	*mojaloop.Participant
	job sdk.JobInfo
}

func serve[In any](all mojaloop.Participants, jobType string, tenant func(In) string,
	do func(context.Context, task, In) sdk.Outcome[answer],
) sdk.Handler {
	return mojaloop.Serve(all, jobType, tenant, func(ctx context.Context, p *mojaloop.Participant, job sdk.Job[In]) sdk.Outcome[answer] {
		return do(ctx, task{p, job.JobInfo}, job.Variables)
	})
}

// complete ends or retries a job by what became of its message.
func (t task) complete(sent mojaloop.Sent, result contract.SchemeResult) sdk.Outcome[answer] {
	result, err := sent.Result(t.job, result)
	if err != nil {
		return sdk.NotSent[answer](err)
	}
	return sdk.Done(answer{Result: result})
}

func refuse(code string) sdk.Outcome[answer] {
	return sdk.Done(answer{Result: mojaloop.Rejection(code)})
}

func fxMoney(a contract.Amount) fspiop.FXMoney { return fspiop.FXMoney(mojaloop.Amount(a)) }
