package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Confirmer is a Scheme that can abort a transfer after the payee has fulfilled it.
type Confirmer interface {
	// Confirm delivers the fulfilment, and returns the payment's steps when the scheme has committed or aborted the transfer.
	// Until then the error is *sdk.Busy.
	Confirm(ctx context.Context, a TransferAnswer, lastAttempt bool) (shape.Variables, error)
}

// PayeeTransferResponse serves payee-transfer-response-{dfsp}: tell the scheme that the payee is credited, or that it is not. When it
// is not known whether the payee is, nothing is said: the job fails, and a person finds out. An error would tell the payer's
// DFSP to give the money back.
func PayeeTransferResponse(dfsp string, scheme Scheme) sdk.Handler {
	return PayeeTransferResponseWith(dfsp, scheme, func(context.Context, contract.StatusRequest) contract.Result { return contract.Result{} })
}

// PayeeTransferResponseWith is PayeeTransferResponse that first queries a credit whose outcome is unknown.
func PayeeTransferResponseWith(dfsp string, scheme Scheme, query func(context.Context, contract.StatusRequest) contract.Result) sdk.Handler {
	type input struct {
		Tenant     string                             `json:"tenantId"`
		ID         string                             `json:"transactionId"`
		TransferID string                             `json:"incomingTransferId"`
		Version    string                             `json:"version"`
		Request    shape.Text[json.RawMessage]        `json:"switchTransferRequest"`
		Quote      shape.Text[json.RawMessage]        `json:"quoteSwitchRequest"`
		Failed     bool                               `json:"transferCreateFailed"`
		Credit     contract.Result                    `json:"credit"`
		Error      shape.Text[shape.ErrorInformation] `json:"errorInformation"`
	}
	return sdk.Handle("payee-transfer-response-"+dfsp, func(ctx context.Context, j sdk.Job[input]) sdk.Outcome[shape.Variables] {
		in := j.Variables
		found := shape.Variables{}
		if in.Credit.Outcome == contract.Unknown {
			key := contract.Key(cmp.Or(in.TransferID, in.ID), contract.OpCredit)
			credit := query(ctx, contract.StatusRequest{Tenant: in.Tenant, Operation: contract.OpCredit, Key: key})
			if credit.Outcome != contract.Done && credit.Outcome != contract.Rejected {
				return sdk.Fatal[shape.Variables](errUnknownCredit)
			}
			in.Failed = credit.Outcome == contract.Rejected
			found = shape.Variables{contract.VarCredit: credit, shape.VarCreateFailed: in.Failed}
		}
		answer := TransferAnswer{Tenant: in.Tenant, Version: in.Version, Request: in.Request.Value, Quote: in.Quote.Value, InstanceKey: j.ProcessInstanceKey}
		if confirmer, confirms := scheme.(Confirmer); confirms && !in.Failed {
			steps, err := confirmer.Confirm(ctx, answer, j.Retries <= 1)
			if err != nil {
				return sdk.NotSent[shape.Variables](err)
			}
			return sdk.Done(found.With(steps))
		}
		end := shape.Variables{contract.VarBook: contract.Result{Outcome: contract.Done, Source: shape.SourceScheme}}
		if in.Failed {
			answer.Error = reason(in.Error, "5000", "the payee's DFSP rejected the transfer")
			end = shape.Variables{contract.VarRelease: contract.Result{Outcome: contract.Done, Source: shape.SourceScheme}}
		}
		if err := scheme.AnswerTransfer(ctx, answer); err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		return sdk.Done(found.With(end))
	})
}
