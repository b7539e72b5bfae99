package mojaloop

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// quoting is what the job reads. The caller's details come from the payment's own variable, so that every flow passes them on.
type quoting struct {
	Request        contract.QuoteAsk `json:"request" required:"handler"`
	ChannelRequest json.RawMessage   `json:"channelRequest"`
}

// ChannelRequest is the body of POST /channel/transfer, as far as a quote depends on it.
type ChannelRequest struct {
	fspiop.QuoteDetails
	Amount contract.Amount `json:"amount"`
}

// ReadChannelRequest reads the variable channelRequest, which is JSON in a string. Members of another shape stay empty.
func ReadChannelRequest(variable json.RawMessage) (r ChannelRequest) {
	var text string
	if json.Unmarshal(variable, &text) == nil {
		_ = json.Unmarshal([]byte(text), &r)
	}
	return r
}

// quoteRequest serves contract.JobQuoteRequest: ask the payee's institution for a quote (API §6.5.3.2). The quote's id derives from the
// transaction and the body holds no time, so that a repeat sends the same bytes: for the other side it is a resend. Before it is sent,
// the quote's id leads to the payment in the engine's log: an answer is known to be that payment's also when nobody waits for it.
func quoteRequest(all Participants, engine Creator) sdk.Handler {
	return serveReading(all, contract.JobQuoteRequest, func(v quoting) quoting { return v }, func(v quoting) string { return v.Request.Tenant },
		func(ctx context.Context, t task, in quoting) sdk.Outcome[answer] {
			r := in.Request
			id, ok := quoteID(r.TransactionID)
			if !ok {
				return refuse(fspiop.CodeValidation)
			}
			if why, stops := t.Fallback.StopQuote(ctx, t.Participant, t.job); stops {
				return sdk.Done(answer{Result: contract.SchemeResult{Result: why}})
			}
			if outcome, stops := stopsAtWrongDFSP(ctx, t, engine, r.Payee, r.PayeeFSP); stops {
				return outcome
			}
			if err := t.BindRequest(ctx, engine, id, t.job.ProcessInstanceKey); err != nil {
				return sdk.NotSent[answer](err)
			}
			body := fspiop.QuotesPost{
				QuoteID: id, TransactionID: r.TransactionID, TransactionRequestID: r.TransactionRequestID, AmountType: "SEND", Amount: amountOf(r.Amount),
				Payer:           fspiop.Party{PartyIDInfo: partyID(r.Payer, t.FSPID)},
				Payee:           fspiop.Party{PartyIDInfo: partyID(r.Payee, r.PayeeFSP)},
				TransactionType: fspiop.TransactionType{Scenario: "TRANSFER", Initiator: "PAYER", InitiatorType: "CONSUMER"},
			}
			body.Describe(ReadChannelRequest(in.ChannelRequest).QuoteDetails)
			if r.TransactionRequestID != "" {
				body.TransactionType.Initiator = "PAYEE"
			}
			if r.RefundOf != "" { // §7.4.14
				body.TransactionType.Scenario, body.TransactionType.RefundInfo = "REFUND", &fspiop.RefundInfo{OriginalTransactionID: r.RefundOf}
			}
			m := message{method: http.MethodPost, resource: fspiop.Quotes, version: t.Version, destination: r.PayeeFSP, body: body}
			created, err := t.RequestCreated(ctx, engine, id)
			if err != nil {
				return sdk.NotSent[answer](err)
			}
			m.created = created
			return t.deliver(ctx, m, contract.SchemeResult{QuoteID: id})
		})
}

// BindRequest makes the id of a request lead to the instance that sends it.
func (p *Participant) BindRequest(ctx context.Context, engine Keys, id string, instance int64) error {
	return bindIfFree(ctx, engine, sdk.OnceKey{Tenant: p.Tenant, API: contract.APISchemeQuotesSent, Key: id}, instance)
}

// bindIfFree does nothing if the key is taken, or if the engine has no keys.
func bindIfFree(ctx context.Context, engine Keys, key sdk.OnceKey, instance int64) error {
	err := engine.Bind(ctx, key, instance)
	if errors.Is(err, sdk.ErrNotSupported) || errors.Is(err, sdk.ErrKeyReused) {
		return nil
	}
	return err
}

// quoteID is the quote of a transaction, a UUID of version 5; ok is false when the transaction's id is no UUID.
func quoteID(transactionID string) (id string, ok bool) {
	of, err := uuid.Parse(transactionID)
	if err != nil {
		return "", false
	}
	return uuid.NewSHA1(of, []byte("quote")).String(), true
}
