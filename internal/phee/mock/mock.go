package mock

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Fails says whether a mock job fails for a transaction; nil is never.
type Fails func(jobType, transactionID string) bool

func (f Fails) fails(jobType, transactionID string) bool {
	return f != nil && f(jobType, transactionID)
}

// MessageTransferResponse is published by mockInitiateTransfer and getMockStatus; its key is transactionId.
const MessageTransferResponse = "mockTransferResponse"

type input struct {
	contract.Steps
	TransactionID string `json:"transactionId"`
	Tenant        string `json:"tenantId"`
}

// played is a result that only a mock gives.
func played(failed bool) contract.Result {
	if failed {
		return contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Source: shape.SourceMock, Reason: "the mock is configured to fail"}
	}
	return contract.Result{Outcome: contract.Done, Source: shape.SourceMock}
}

// step serves a job that sets a flag and a step.
func step(jobType, flag, variable string, fails Fails) sdk.Handler {
	return sdk.Handle(jobType, func(_ context.Context, j sdk.Job[input]) sdk.Outcome[shape.Variables] {
		failed := fails.fails(jobType, j.Variables.TransactionID)
		answer := shape.Variables{flag: failed, variable: played(failed)}
		if failed {
			answer[shape.VarError] = shape.Refusal(played(true), shape.PayerSide)
		}
		return sdk.Done(answer)
	})
}

// respond publishes the transfer's answer.
func respond(ctx context.Context, inbox shape.Inbox, in input, failed bool) error {
	v := shape.Variables{shape.VarTransactionFailed: failed, shape.VarTransferFailed: failed, contract.VarCredit: played(failed)}
	if in.Hold.Outcome == "" { // a flow that moves nothing at the payer
		v[map[bool]string{true: contract.VarRelease, false: contract.VarBook}[failed]] = played(false)
	}
	return shape.Send(ctx, inbox, in.Tenant, contract.ChannelPeer, "mock", MessageTransferResponse, in.TransactionID, v, "answer")
}

// sending serves a job that has the transfer answered.
func sending(jobType string, inbox shape.Inbox, fails Fails) sdk.Handler {
	return sdk.Handle(jobType, func(ctx context.Context, j sdk.Job[input]) sdk.Outcome[shape.Variables] {
		if err := respond(ctx, inbox, j.Variables, fails.fails(jobType, j.Variables.TransactionID)); err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		return sdk.Done(shape.Variables{shape.VarTransactionFailed: false})
	})
}
