package mojaloop

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// quoteReply is contract.QuoteReply with its body as the scheme writes it.
type quoteReply struct {
	Tenant      string            `json:"tenant"`
	Body        fspiop.QuotesPost `json:"body"`
	Fee         contract.Amount   `json:"fee"`
	Now         string            `json:"now"`
	Destination string            `json:"destination"`
	Version     string            `json:"version"`
	echoed      echoed
}

// quoteAnswering is what the job reads.
type quoteAnswering struct {
	Request quoteReply      `json:"request" required:"handler"`
	Echo    json.RawMessage `json:"iso20022"`
}

func (v quoteAnswering) reply() quoteReply {
	v.Request.echoed = echoed{v.Echo}
	return v.Request
}

// quoteAnswer serves contract.JobQuoteAnswer: the terms of a transfer (API §6.5.4.1). They follow from the request and the time of the
// quote alone, so that an attempt after a crash answers the same.
func quoteAnswer(all Participants) sdk.Handler {
	return serveReading(all, contract.JobQuoteAnswer, quoteAnswering.reply, func(r quoteReply) string { return r.Tenant },
		func(ctx context.Context, t task[quoteReply]) sdk.Outcome[answer] {
			at, err := pointInTime(t.request.Now)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			if ends, ok := fspiop.ParseDateTime(t.request.Body.Expiration); ok && t.Now().After(ends) {
				return t.deliverError(ctx, fspiop.Quotes, "/"+t.request.Body.QuoteID, t.request.Version, t.request.Destination, fspiop.CodeQuoteExpired)
			}
			terms, err := t.terms(t.request.Body, t.request.Fee, at)
			if err != nil {
				return t.deliverError(ctx, fspiop.Quotes, "/"+t.request.Body.QuoteID, t.request.Version, t.request.Destination, fspiop.CodeValidation)
			}
			m := t.quoteMessage(t.request.Body.QuoteID, terms, t.request.Version, t.request.Destination)
			return t.reply(ctx, m.repeating(t.request.echoed), contract.SchemeResult{Terms: &terms})
		})
}

// terms makes the terms of a quote. The error is an amount that no ILP packet holds, or that the payer's fees use up.
func (p *Participant) terms(request fspiop.QuotesPost, fee contract.Amount, at time.Time) (contract.Terms, error) {
	terms, err := payeeAmounts(request, fee)
	if err != nil {
		return contract.Terms{}, err
	}
	request.Payee.PartyIDInfo.FSPID = p.FSPID
	terms.Expiration = fspiop.FormatDateTime(at.Add(p.QuoteExpiry))
	tx, err := ilp.OfQuote(request, amountOf(terms.TransferAmount), terms.Expiration)
	if err != nil {
		return contract.Terms{}, err
	}
	sealed, err := ilp.Build(p.ILP, p.Secret, tx)
	if err != nil {
		return contract.Terms{}, err
	}
	terms.ILPPacket, terms.Condition = sealed.Packet, sealed.Condition
	return terms, nil
}

// quoteMessage is PUT /quotes/{id} with the terms.
func (p *Participant) quoteMessage(id string, terms contract.Terms, version, destination string) message {
	return message{
		method: http.MethodPut, resource: fspiop.Quotes, path: "/" + url.PathEscape(id), version: p.version(version), destination: destination,
		body: termsBody(terms),
	}
}

// termsBody are terms as the scheme writes them.
func termsBody(terms contract.Terms) fspiop.QuotesPut {
	amount := amountOf(terms.TransferAmount)
	body := fspiop.QuotesPut{TransferAmount: amount, Expiration: terms.Expiration, ILPPacket: terms.ILPPacket, Condition: terms.Condition}
	if terms.PayeeFee != (contract.Amount{}) {
		fee := amountOf(terms.PayeeFee)
		body.PayeeFSPFee = &fee
	} else {
		body.PayeeReceiveAmount = &amount
	}
	if terms.PayeeReceives != (contract.Amount{}) {
		received := amountOf(terms.PayeeReceives)
		body.PayeeReceiveAmount = &received
	}
	return body
}
