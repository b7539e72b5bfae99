package dfsp

import (
	"context"
	"net/url"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// exchangeAsk serves contract.JobExchangeAsk: ask who exchanges two currencies, then that institution what the payment costs. The ids
// derive from the transaction: a repeat sends the same bytes.
func exchangeAsk(all mojaloop.Participants, engine mojaloop.JobEngine) sdk.Handler {
	return serve(all, contract.JobExchangeAsk, func(v contract.Request[contract.ExchangeAsk]) string { return v.Request.Tenant },
		func(ctx context.Context, t task, v contract.Request[contract.ExchangeAsk]) sdk.Outcome[answer] {
			r := v.Request
			ids, ok := exchangeIDs(r.TransactionID)
			if !ok {
				return refuse(fspiop.CodeValidation)
			}
			result := contract.SchemeResult{QuoteID: ids.request}
			if r.Provider == "" {
				return findProvider(ctx, t, r, engine, result)
			}
			until, err := mojaloop.PointInTime(r.Until)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			if err := t.BindRequest(ctx, engine, ids.request, t.job.ProcessInstanceKey); err != nil {
				return sdk.NotSent[answer](err)
			}
			created, err := t.RequestCreated(ctx, engine, ids.request)
			if err != nil {
				return sdk.NotSent[answer](err)
			}
			body := fspiop.FXQuotesPost{ConversionRequestID: ids.request, ConversionTerms: fspiop.FXTerms{
				ConversionID: ids.conversion, DeterminingTransferID: r.TransactionID, InitiatingFSP: t.FSPID, CounterPartyFSP: r.Provider,
				AmountType: "RECEIVE", SourceAmount: fspiop.FXMoney{Currency: r.PayerCurrency}, TargetAmount: fxMoney(r.Amount),
				Expiration: fspiop.FormatDateTime(until),
			}}
			return t.complete(t.Post(ctx, fspiop.FXQuotes, fspiop.V2_0, r.Provider, body, mojaloop.ISOFields{Created: created}), result)
		})
}

// findProvider queries the scheme for a provider, unless one is configured. The flow waits for the scheme's callback in both cases, so a
// configured provider is published as that message.
func findProvider(ctx context.Context, t task, r contract.ExchangeAsk, engine mojaloop.JobEngine, result contract.SchemeResult,
) sdk.Outcome[answer] {
	source, target := r.PayerCurrency, r.Amount.Currency
	path := "FXP/" + url.PathEscape(source) + "/" + url.PathEscape(target)
	provider := t.FXProviderFor(source, target)
	if provider == "" {
		sent := t.Get(ctx, fspiop.Services, fspiop.V2_0, "", "/"+path)
		if sent.Refused() {
			result.Result = contract.Result{
				Outcome: contract.Rejected, Code: contract.CodeCurrencyMismatch, Source: contract.SourceScheme,
				Reason: "the switch does not list currency providers, and mojaloop.fxProviders has none for " + source + " and " + target,
			}
			return sdk.Done(answer{Result: result})
		}
		return t.complete(sent, result)
	}
	err := engine.Publish(ctx, sdk.Message{
		Name: contract.MessageServices, CorrelationKey: contract.SchemeKey(t.Tenant, path), TimeToLive: providerTTL,
		Variables: map[string]contract.SchemeAnswer{contract.VarAnswer: {Outcome: contract.Done, FSP: provider}},
	})
	if err != nil {
		return sdk.NotSent[answer](err)
	}
	result.Outcome = contract.Done
	return sdk.Done(answer{Result: result})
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
