package mojaloop

import (
	"context"
	"net/http"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// requestSend serves contract.JobRequestSend: ask a payer for money (API §6.4.3.2). The request's id is that of our own transaction, so
// that sending it again asks for nothing more.
func requestSend(all Participants, engine Keys) sdk.Handler {
	return serve(all, contract.JobRequestSend, func(r contract.RequestSend) string { return r.Tenant },
		func(ctx context.Context, t task[contract.RequestSend]) sdk.Outcome[answer] {
			r := t.request
			if uuid.Validate(r.RequestID) != nil {
				return refuse(fspiop.CodeValidation)
			}
			expires, err := pointInTime(r.Expiration)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			if outcome, stops := stopsAtWrongDFSP(ctx, t, engine, r.Payer, r.PayerFSP); stops {
				return outcome
			}
			kind := fspiop.TransactionType{Scenario: "TRANSFER", Initiator: "PAYEE", InitiatorType: "CONSUMER"}
			if r.AuthenticationType != "" { // the payer agrees at the payee's device (API §5.3.8)
				kind.Scenario, kind.InitiatorType = "PAYMENT", "DEVICE"
			}
			return t.deliver(ctx, message{
				method: http.MethodPost, resource: fspiop.TransactionRequests, version: t.Version, destination: r.PayerFSP,
				body: fspiop.TransactionRequestsPost{
					TransactionRequestID: r.RequestID, Amount: amountOf(r.Amount), Expiration: fspiop.FormatDateTime(expires),
					Payee:           fspiop.Party{PartyIDInfo: partyID(r.Payee, t.FSPID)},
					Payer:           partyID(r.Payer, r.PayerFSP),
					TransactionType: kind, AuthenticationType: r.AuthenticationType,
				},
			}, contract.SchemeResult{})
		})
}
