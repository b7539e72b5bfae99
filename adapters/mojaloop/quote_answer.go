package mojaloop

import (
	"context"
	"encoding/json"
	"errors"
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
	payee       contract.LookupResult
}

// quoteAnswering is what the job reads.
type quoteAnswering struct {
	Request quoteReply      `json:"request" required:"handler"`
	Echo    json.RawMessage `json:"iso20022"`
	Payee   json.RawMessage `json:"payeeLookup"`
}

func (v quoteAnswering) reply() quoteReply {
	v.Request.echoed = echoed{v.Echo}
	_ = json.Unmarshal(v.Payee, &v.Request.payee) // a custom flow may use the name for something else
	return v.Request
}

// quoteAnswer serves contract.JobQuoteAnswer: the terms of a transfer (API §6.5.4.1). They follow from the request, the time of the
// quote and the payee's hooks, so that an attempt after a crash answers the same.
func quoteAnswer(all Participants) sdk.Handler {
	return serveReading(all, contract.JobQuoteAnswer, quoteAnswering.reply, func(r quoteReply) string { return r.Tenant },
		func(ctx context.Context, t task, in quoteReply) sdk.Outcome[answer] {
			at, err := PointInTime(in.Now)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			reject := func(code string) sdk.Outcome[answer] {
				return t.deliverError(ctx, fspiop.Quotes, "/"+in.Body.QuoteID, in.Version, in.Destination, code)
			}
			if ends, ok := fspiop.ParseDateTime(in.Body.Expiration); ok && t.Now().After(ends) {
				return reject(fspiop.CodeQuoteExpired)
			}
			checks, err := checkQuote(ctx, t.Participant, in)
			switch {
			case err != nil && t.job.Retries > 1:
				return sdk.NotSent[answer](err)
			case err != nil:
				t.Log.Warn("the payee's hooks have no result for a quote", "quoteId", in.Body.QuoteID, "error", err)
				return reject(fspiop.CodeServiceUnavailable)
			case checks.Outcome == contract.Rejected:
				t.Log.Info("the payee's hooks have rejected a quote", "quoteId", in.Body.QuoteID, "code", checks.Code)
				return reject(schemeCode(checks.Code, fspiop.Quotes))
			}
			fees := payeeFees{charge: in.Fee, tariff: checks.PayeeFee.Fee, open: withholdsPromise(ctx, t.Participant, in.Body)}
			terms, err := t.terms(in.Body, fees, at)
			if err != nil {
				return reject(fspiop.CodeValidation)
			}
			m := t.quoteMessage(in.Body.QuoteID, terms, in.Version, in.Destination)
			return t.reply(ctx, m.repeating(in.echoed), contract.SchemeResult{Terms: &terms})
		})
}

// payeeFees are those of the account system and of the payee's hook. open is true if the flow may add others.
type payeeFees struct {
	charge, tariff contract.Amount
	open           bool
}

// terms makes the terms of a quote. The error is an amount that no ILP packet holds, or that the fees use up.
func (p *Participant) terms(request fspiop.QuotesPost, fees payeeFees, at time.Time) (contract.Terms, error) {
	terms, err := payeeAmounts(request, fees.charge, fees.tariff)
	if err != nil {
		return contract.Terms{}, err
	}
	if fees.tariff.Value != "" && decimal(new(amountOf(terms.PayeeReceives))).Sign() == 0 {
		return contract.Terms{}, errors.New("the fees leave nothing for the payee")
	}
	request.Payee.PartyIDInfo.FSPID = p.FSPID
	terms.Expiration = fspiop.FormatDateTime(at.Add(p.QuoteExpiry))
	extras := packetExtras{ExtensionList: request.ExtensionList, Tariff: fees.tariff.Value, Promised: terms.PayeeReceives.Value}
	terms.Undisclosed = fees.open
	if termsBody(terms).PayeeReceiveAmount == nil {
		extras.Promised = "0"
	}
	tx, err := ilp.OfQuote(request, amountOf(terms.TransferAmount), terms.Expiration)
	if err == nil && extras != (packetExtras{}) {
		tx, err = tx.With(extras)
	}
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
	if terms.Undisclosed {
		body.PayeeReceiveAmount = nil
	}
	return body
}
