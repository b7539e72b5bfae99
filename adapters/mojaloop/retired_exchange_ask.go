package mojaloop

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// exchangeAsk serves contract.JobExchangeAsk: ask who exchanges two currencies, then that institution what the payment costs. The ids
// derive from the transaction: a repeat sends the same bytes.
func exchangeAsk(all Participants, engine JobEngine) sdk.Handler {
	return serve(all, contract.JobExchangeAsk, func(r contract.ExchangeAsk) string { return r.Tenant },
		func(ctx context.Context, t task, r contract.ExchangeAsk) sdk.Outcome[answer] {
			ids, ok := exchangeIDs(r.TransactionID)
			if !ok {
				return refuse(fspiop.CodeValidation)
			}
			result := contract.SchemeResult{QuoteID: ids.request}
			if r.Provider == "" {
				return findProvider(ctx, t, r, engine, result)
			}
			until, err := pointInTime(r.Until)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			if err := t.leadsHere(ctx, engine, ids.request); err != nil {
				return sdk.NotSent[answer](err)
			}
			created, err := instanceCreated(ctx, t.Participant, engine, ids.request)
			if err != nil {
				return sdk.NotSent[answer](err)
			}
			return t.deliver(ctx, message{
				method: http.MethodPost, resource: fspiop.FXQuotes, version: fspiop.V2_0, destination: r.Provider, created: created,
				body: fspiop.FXQuotesPost{ConversionRequestID: ids.request, ConversionTerms: fspiop.FXTerms{
					ConversionID: ids.conversion, DeterminingTransferID: r.TransactionID, InitiatingFSP: t.FSPID, CounterPartyFSP: r.Provider,
					AmountType: "RECEIVE", SourceAmount: fspiop.FXMoney{Currency: r.PayerCurrency}, TargetAmount: fxMoney(r.Amount),
					Expiration: fspiop.FormatDateTime(until),
				}},
			}, result)
		})
}

// findProvider queries the scheme for a provider, unless one is configured. The flow waits for the scheme's callback in both cases, so a
// configured provider is published as that message.
func findProvider(ctx context.Context, t task, r contract.ExchangeAsk, engine JobEngine, result contract.SchemeResult,
) sdk.Outcome[answer] {
	source, target := r.PayerCurrency, r.Amount.Currency
	path := "FXP/" + url.PathEscape(source) + "/" + url.PathEscape(target)
	provider := fxProviderFor(t.FXProviders, source, target)
	if provider == "" {
		what, err := t.send(ctx, message{method: http.MethodGet, resource: fspiop.Services, version: fspiop.V2_0, path: "/" + path})
		if what == refused {
			result.Result = contract.Result{
				Outcome: contract.Rejected, Code: contract.CodeCurrencyMismatch, Source: contract.SourceScheme,
				Reason: "the switch does not list currency providers, and mojaloop.fxProviders has none for " + source + " and " + target,
			}
			return sdk.Done(answer{Result: result})
		}
		return t.said(what, err, result)
	}
	err := engine.Publish(ctx, sdk.Message{
		Name: contract.MessageServices, CorrelationKey: contract.SchemeKey(t.Tenant, path), TimeToLive: providerTTL,
		Variables: map[string]contract.SchemeAnswer{contract.VarAnswer: {Outcome: contract.Done, FSP: provider}},
	})
	if err != nil {
		return sdk.NotSent[answer](err)
	}
	return t.said(accepted, nil, result)
}

// providerTTL is how long a configured provider's message is kept for the flow, which subscribes when the job ends.
const providerTTL = 5 * time.Second

// exchangeID are the ids of an exchange of currencies: of the question for its rate, and its own.
type exchangeID struct{ request, conversion string }

// exchangeIDs are those of a transaction; ok is false when its id is no UUID.
func exchangeIDs(transactionID string) (ids exchangeID, ok bool) {
	of, err := uuid.Parse(transactionID)
	if err != nil {
		return ids, false
	}
	return exchangeID{uuid.NewSHA1(of, []byte("exchange rate")).String(), uuid.NewSHA1(of, []byte("exchange")).String()}, true
}
