package mojaloop

import (
	"context"
	"net/http"
	"net/url"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// exchangeAsk serves contract.JobExchangeAsk: ask who exchanges two currencies, then that institution what the payment costs. The ids
// derive from the transaction: a repeat sends the same bytes.
func exchangeAsk(all Participants, engine Keys) sdk.Handler {
	return serve(all, contract.JobExchangeAsk, func(r contract.ExchangeAsk) string { return r.Tenant },
		func(ctx context.Context, t task[contract.ExchangeAsk]) sdk.Outcome[answer] {
			r := t.request
			ids, ok := exchangeIDs(r.TransactionID)
			if !ok {
				return refuse(fspiop.CodeValidation)
			}
			result := contract.SchemeResult{QuoteID: ids.request}
			if r.Provider == "" {
				return t.deliver(ctx, message{
					method: http.MethodGet, resource: fspiop.Services, version: fspiop.V2_0,
					path: "/FXP/" + url.PathEscape(r.PayerCurrency) + "/" + url.PathEscape(r.Amount.Currency),
				}, result)
			}
			until, err := pointInTime(r.Until)
			if err != nil {
				return sdk.Fatal[answer](err)
			}
			if err := t.leadsHere(ctx, engine, ids.request); err != nil {
				return sdk.NotSent[answer](err)
			}
			created, err := t.startOf(ctx, engine, ids.request)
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

func fxMoney(a contract.Amount) fspiop.FXMoney { return fspiop.FXMoney(amountOf(a)) }
