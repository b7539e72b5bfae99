package mojaloop

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// transferring is what send-transfer-request reads.
type transferring struct {
	shape.Payment
	PayeeFSP string                      `json:"partyLookupFspId"`
	Quote    shape.Text[json.RawMessage] `json:"payeeQuoteResponse"`
	Retries  int                         `json:"transferRetryCount"`
}

// SendTransferRequest serves send-transfer-request-{dfsp}: send the transfer under the terms of the quote. transferId is the
// transaction's id, so what is sent again is the same transfer.
//
// From a second time on the scheme is asked first: the answer may have got lost, and then it is passed on from here.
func SendTransferRequest(dfsp string, scheme Scheme, in *Inbound) sdk.Handler {
	return request[transferring]{
		jobType: "send-transfer-request-" + dfsp,
		send: func(ctx context.Context, _ sdk.JobInfo, t transferring) error {
			if t.Retries > 0 {
				became := scheme.AskTransfer(ctx, t.Tenant, t.TransactionID)
				if became.Outcome == contract.Done || became.Outcome == contract.Rejected {
					return in.TransferAnswered(ctx, answered(t, became))
				}
			}
			return scheme.PrepareTransfer(ctx, TransferRequest{
				Tenant: t.Tenant, TransferID: t.TransactionID, To: t.PayeeFSP, Amount: t.Debit(), Quote: t.Quote.Value,
			})
		},
		refused: func(ctx context.Context, t transferring, e shape.ErrorInformation) error {
			// Refused may be a repeat only, while what it repeats went through: the scheme decides.
			switch became := scheme.AskTransfer(ctx, t.Tenant, t.TransactionID); became.Outcome {
			case contract.Done, contract.Rejected:
				return in.TransferAnswered(ctx, answered(t, became))
			case contract.None:
				return in.TransferAnswered(ctx, TransferAnswered{Tenant: t.Tenant, TransferID: t.TransactionID, From: t.Tenant, Error: &e})
			}
			return &Refusal{e}
		},
		answer: func(t transferring) shape.Variables {
			return shape.Variables{shape.VarTransferRetries: t.Retries + 1}
		},
	}.handler()
}

// answered turns the answer to the question for a transfer into the callback that got lost.
func answered(t transferring, became contract.Result) TransferAnswered {
	a := TransferAnswered{Tenant: t.Tenant, TransferID: t.TransactionID, From: t.PayeeFSP, State: shape.StateCommitted}
	if became.Outcome == contract.Rejected {
		a.State = shape.StateAborted
		e := shape.Refusal(became, shape.PayeeSide).Value
		a.Error = &e
	}
	return a
}
