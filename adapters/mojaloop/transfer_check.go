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

// incoming is contract.TransferCheck with its body as the scheme writes it.
type incoming struct {
	Tenant string               `json:"tenant"`
	Source string               `json:"source"`
	Body   fspiop.TransfersPost `json:"body"`
}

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

// errNoTerms is the state of a quote whose answer is on its way: the payer may be faster than our own log.
var errNoTerms = errors.New("the quote has no terms yet")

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
	return q, errNoTerms
}

// compare says the code of the first thing that is wrong; "" when the transfer is what was quoted.
func (p *Participant) compare(r incoming, packet ilp.Packet, quote quoted, now time.Time) string {
	transfer, terms := r.Body, quote.Terms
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
