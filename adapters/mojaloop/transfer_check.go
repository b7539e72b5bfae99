package mojaloop

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/ilp"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// quoted is what an instance of the quote flow holds.
type quoted struct {
	Source      string                `json:"source"`
	Version     string                `json:"version"`
	Body        fspiop.QuotesPost     `json:"body"`
	PayeeLookup contract.LookupResult `json:"payeeLookup"`
	Terms       *contract.Terms       `json:"terms"`
	Refusal     contract.SchemeResult `json:"refusal"`
	echoed
}

// ErrNoTerms is the state of a quote whose answer is on its way: the payer may be faster than our own log.
var ErrNoTerms = errors.New("the quote has no terms yet")

// CheckTransfer compares an offered transfer with its quote (API §6.7.2.3), and links both to the transfer's instance. The result is done,
// or has the code of the rejection. The error is [ErrNoTerms] if the check may succeed a moment later.
//
// A transfer that pays a request of ours is found by that request from then on: the request itself never sees the transfer.
func (p *Participant) CheckTransfer(ctx context.Context, engine Keys, t fspiop.TransfersPost, key int64) (contract.SchemeResult, error) {
	packet, err := ilp.Parse(t.ILPPacket)
	if err != nil {
		return Rejection(fspiop.CodeValidation), nil
	}
	id, _ := packet.IDs()
	quote, err := p.quote(ctx, engine, id)
	if errors.Is(err, sdk.ErrNotFound) {
		return Rejection(fspiop.CodeQuoteNotFound), nil
	}
	if err != nil {
		return contract.SchemeResult{}, err
	}
	if code := p.compare(t, packet, quote, p.Now()); code != "" {
		return Rejection(code), nil
	}
	if fits, err := claimQuote(ctx, p, engine, quote, t.TransferID, key); !fits {
		return Rejection(fspiop.CodeValidation), err
	}
	done := contract.Result{Outcome: contract.Done, Reference: id}
	return contract.SchemeResult{Result: done, QuoteID: id, Account: quote.PayeeLookup.Account}, nil
}

// quote reads a quote that was answered.
func (p *Participant) quote(ctx context.Context, engine Lookup, id string) (quoted, error) {
	if id == "" {
		return quoted{}, sdk.ErrNotFound
	}
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Tenant, API: contract.APISchemeQuotes, Key: id})
	if err != nil {
		return quoted{}, err
	}
	var q quoted
	if err := json.Unmarshal(view.Variables, &q); err != nil {
		return quoted{}, err
	}
	switch {
	case q.Terms != nil:
		return q, nil
	case view.Ended:
		return q, sdk.ErrNotFound // it was refused
	}
	return q, ErrNoTerms
}

// compare says the code of the first thing that is wrong; "" when the transfer is what was quoted.
func (p *Participant) compare(transfer fspiop.TransfersPost, packet ilp.Packet, quote quoted, now time.Time) string {
	terms := quote.Terms
	quoteEnds, ok := fspiop.ParseDateTime(terms.Expiration)
	transferEnds, ok2 := fspiop.ParseDateTime(transfer.Expiration)
	switch {
	case !ok || !ok2:
		return fspiop.CodeValidation
	case transfer.PayeeFSP != p.FSPID:
		return fspiop.CodePayeeFSPNotFound
	case transfer.PayerFSP != quote.Source:
		return fspiop.CodePayerFSPNotFound
	case transfer.ILPPacket != terms.ILPPacket, transfer.Condition != terms.Condition, transfer.Amount != amountOf(terms.TransferAmount),
		packet.Check(ilp.Terms{Amount: transfer.Amount, PayeeFSP: transfer.PayeeFSP}) != nil:
		return fspiop.CodeValidation
	case now.After(quoteEnds):
		return fspiop.CodeQuoteExpired
	case now.After(transferEnds):
		return fspiop.CodeTransferExpired
	}
	return ""
}
