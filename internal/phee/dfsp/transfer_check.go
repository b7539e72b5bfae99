package dfsp

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// incoming is contract.TransferCheck with its body as the scheme writes it.
type incoming struct {
	Tenant string               `json:"tenant"`
	Source string               `json:"source"`
	Body   fspiop.TransfersPost `json:"body"`
}

// transferCheck serves contract.JobTransferCheck: is the transfer the one that was quoted, and in time (API §6.7.2.3)? The quote is read
// at the leader of the log, whether its instance runs or has ended.
func transferCheck(all mojaloop.Participants, engine mojaloop.Keys) sdk.Handler {
	return serve(all, contract.JobTransferCheck, func(v contract.Request[incoming]) string { return v.Request.Tenant },
		func(ctx context.Context, t task, v contract.Request[incoming]) sdk.Outcome[answer] {
			result, err := t.CheckTransfer(ctx, engine, v.Request.Body, t.job.ProcessInstanceKey)
			switch {
			case errors.Is(err, mojaloop.ErrNoTerms) && t.job.Retries > 1:
				return sdk.NotSentFor[answer](err, 200*time.Millisecond)
			case errors.Is(err, mojaloop.ErrNoTerms):
				return refuse(fspiop.CodeQuoteNotFound)
			case err != nil:
				return sdk.NotSent[answer](err)
			}
			return sdk.Done(answer{Result: result})
		})
}
