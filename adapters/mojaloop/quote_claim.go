package mojaloop

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strconv"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/railview"
)

// The namespaces that lead from a quote, and from a payer's transaction, to the transfers that we have received for it.
const (
	apiQuoteTransfers       = "mojaloop.quotes.transfers"
	apiTransactionTransfers = "mojaloop.transactions.transfers"
)

// maxAttempts bounds the transfers of one quote or transaction.
const maxAttempts = 16

// attempts are the transfers under one id. Each has a key of its own, and takes the next key only if the one before is void.
type attempts sdk.OnceKey

func transactionAttempts(tenant, payerFSP, id string) attempts {
	return attempts{Tenant: tenant, API: apiTransactionTransfers, Key: payerFSP + "/" + id}
}

func (a attempts) key(n int) sdk.OnceKey {
	a.Key += "/" + strconv.Itoa(n)
	return sdk.OnceKey(a)
}

// claim reports whether a transfer is the only one that has committed or still may. It may be repeated.
func (a attempts) claim(ctx context.Context, engine Keys, instance int64) (bool, error) {
	for n := range maxAttempts {
		if err := engine.Bind(ctx, a.key(n), instance); !errors.Is(err, sdk.ErrKeyReused) {
			return err == nil, err
		}
		earlier, err := engine.Lookup(ctx, a.key(n))
		if err != nil || !payment.IsReplaceable(journal.Read(earlier)) {
			return false, err
		}
	}
	return false, nil
}

// last returns the latest transfer, or nil if there is none with legs.
func (a attempts) last(ctx context.Context, engine Lookup) (p *railview.Payment, err error) {
	for n := range maxAttempts {
		view, err := engine.Lookup(ctx, a.key(n))
		if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
			break
		}
		if err != nil {
			return nil, err
		}
		p = railview.Of(view, railID)
	}
	return p, nil
}

// claimQuote links a transfer to its quote, its transaction and its request to pay. fits is false if another transfer has the quote, or
// if the request to pay does not accept this one.
func claimQuote(ctx context.Context, p *Participant, engine Keys, quote quoted, transferID string, instance int64) (fits bool, err error) {
	fits, err = attempts{Tenant: p.Tenant, API: apiQuoteTransfers, Key: quote.Body.QuoteID}.claim(ctx, engine, instance)
	if !fits {
		return false, err
	}
	if id := quote.Body.TransactionID; id != transferID { // a transaction may have several quotes, so this rejects nothing
		if _, err := transactionAttempts(p.Tenant, quote.Source, id).claim(ctx, engine, instance); err != nil {
			return false, err
		}
	}
	return p.PaysRequest(ctx, engine, quote.Body, instance)
}

// PaysRequest links the request to pay that a quote follows to the transfer's instance. fits is false when the request asks for
// something else, or when another transfer has paid it or still may. A quote that follows no request fits.
func (p *Participant) PaysRequest(ctx context.Context, engine Keys, quote fspiop.QuotesPost, instance int64) (fits bool, err error) {
	if !followsRequest(quote) {
		return true, nil
	}
	id := cmp.Or(quote.TransactionRequestID, quote.TransactionID)
	switch request, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Tenant, API: apiTransactionRequest, Key: id}); {
	case errors.Is(err, sdk.ErrNotFound): // the payer may name the transaction in its answer: it is compared when the request is read
	case err != nil:
		return false, err
	default:
		var due contract.Due
		_ = json.Unmarshal(request.Variables, &due) // what cannot be read is the same as nothing else
		payee := quote.Payee.PartyIDInfo
		paid, err := payeeAmounts(quote)
		if err != nil || !due.Same(contract.Due{
			Payee:  contract.Party{Type: payee.PartyIDType, ID: payee.PartyIdentifier, SubID: payee.PartySubIDOrType},
			Amount: paid.TransferAmount,
		}) {
			return false, nil
		}
	}
	holder, next, err := p.Fallback.Attempts(ctx, engine, p.Tenant, id)
	if err != nil || holder != 0 {
		return err == nil && holder == instance, err // the same transfer may be checked twice
	}
	err = engine.Bind(ctx, next, instance)
	if errors.Is(err, sdk.ErrKeyReused) {
		return false, nil
	}
	return err == nil, err
}
