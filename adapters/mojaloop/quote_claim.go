package mojaloop

import (
	"context"
	"errors"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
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
		if err != nil || !isVoid(earlier) {
			return false, err
		}
	}
	return false, nil
}

// isVoid reports whether a transfer frees its quote. One without legs has no better proof than its state.
func isVoid(transfer sdk.InstanceView) bool {
	if p := railview.Of(transfer, railID); p != nil {
		return p.Void
	}
	return stateOf(transfer) == contract.Aborted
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
