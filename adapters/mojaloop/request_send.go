package mojaloop

import (
	"context"
	"net/http"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// requesting is what the job reads. The caller's details come from the request's own variables, so that every flow passes them on.
type requesting struct {
	Request contract.RequestSend `json:"request" required:"handler"`
	// Details is nil in a request that an earlier release has started. A resend of that must keep its bytes.
	Details     *payoutDetails      `json:"paymentDetails"`
	Instruction payment.Instruction `json:"paymentInstruction"`
}

// describe adds what the caller has said about a request.
func (v requesting) describe(body *fspiop.TransactionRequestsPost) {
	if v.Details == nil {
		return
	}
	quote := fspiop.QuotesPost{TransactionType: body.TransactionType} // a request has these fields of a quote
	quote.Describe(v.Details.QuoteDetails)
	quote.TransactionType.Initiator = "PAYEE"
	body.TransactionType, body.Note, body.GeoCode, body.ExtensionList = quote.TransactionType, quote.Note, quote.GeoCode, quote.ExtensionList
	describeParty(&body.Payee, v.Instruction.To.Name, v.Details.Payee.MerchantClassificationCode, v.Instruction.To.Attributes)
	var payer fspiop.Party
	describeParty(&payer, "", "", v.Instruction.From.Attributes)
	body.Payer.ExtensionList = payer.PartyIDInfo.ExtensionList
}

// requestSend serves contract.JobRequestSend: ask a payer for money (API §6.4.3.2). The request's id is that of our own transaction, so
// that sending it again asks for nothing more.
func requestSend(all Participants, engine Creator) sdk.Handler {
	tenant := func(v requesting) string { return v.Request.Tenant }
	return serveReading(all, contract.JobRequestSend, func(v requesting) requesting { return v }, tenant,
		func(ctx context.Context, t task, in requesting) sdk.Outcome[answer] {
			r := in.Request
			if uuid.Validate(r.RequestID) != nil {
				return refuse(fspiop.CodeValidation)
			}
			expires, err := PointInTime(r.Expiration)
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
			body := fspiop.TransactionRequestsPost{
				TransactionRequestID: r.RequestID, Amount: amountOf(r.Amount), Expiration: fspiop.FormatDateTime(expires),
				Payee: fspiop.Party{PartyIDInfo: partyID(r.Payee, t.FSPID)}, Payer: partyID(r.Payer, r.PayerFSP),
				TransactionType: kind, AuthenticationType: r.AuthenticationType,
			}
			in.describe(&body)
			return t.deliver(ctx, message{
				method: http.MethodPost, resource: fspiop.TransactionRequests, version: t.Version, destination: r.PayerFSP, body: body,
			}, contract.SchemeResult{})
		})
}
