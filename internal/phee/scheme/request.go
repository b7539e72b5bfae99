package scheme

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// matchRequest links the request to pay that a quote follows, if any, to the quote's instance, which handles the transfer too. It
// returns the error code with which the transfer must be rejected, or "".
func (e *Engine) matchRequest(ctx context.Context, tenant, quoteID string) (code string, err error) {
	view, err := e.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APISchemeQuotes, Key: quoteID})
	if errors.Is(err, sdk.ErrNotFound) {
		return "", nil // the quote is not in this log
	}
	if err != nil {
		return "", err
	}
	var v struct {
		Quote shape.Text[fspiop.QuotesPost] `json:"quoteSwitchRequest"`
	}
	_ = json.Unmarshal(view.Variables, &v) // an unreadable quote names no request
	quote := v.Quote.Value
	switch {
	case quote.TransactionRequestID == "" && quote.TransactionType.Initiator != "PAYEE":
		return "", nil
	case view.Ended: // it would block the request without ever paying it
		return fspiop.CodeQuoteExpired, nil
	}
	if fits, err := e.participant.PaysRequest(ctx, e.Log, quote, view.Key); fits || err != nil {
		return "", err
	}
	return fspiop.CodeValidation, nil
}
