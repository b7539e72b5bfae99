package ams

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// localQuote is the variable localQuoteResponse.
type localQuote struct {
	QuoteCode     string          `json:"quoteCode"`
	FSPFee        contract.Amount `json:"fspFee"`
	FSPCommission contract.Amount `json:"fspCommission"`
}

// PayerLocalQuote serves payer-local-quote-{dfsp}: whose account pays, and what its institution charges for it. A failure says
// its own cause; the original says "insufficient liquidity" for every one.
func PayerLocalQuote(dfsp string, systems jobs.Systems) sdk.Handler {
	return read("payer-local-quote-"+dfsp,
		func(ctx context.Context, _ sdk.JobInfo, p shape.Payment) ams.Outcome[shape.Variables] {
			found := jobs.FindAccount(ctx, systems, contract.LookupRequest{Tenant: p.Tenant, Party: p.From(), Currency: p.Sum().Currency})
			return then(found, func(party ams.Party) ams.Outcome[shape.Variables] {
				return then(quoteFor(ctx, systems, p.Tenant, p.Key(contract.OpQuote)+":payer", party.Account, ams.DirectionDebit, p.Sum()),
					func(q localQuote) ams.Outcome[shape.Variables] {
						return ams.Done(quoted(q, party).With(shape.Variables{
							shape.VarLocalQuoteFailed: false, contract.VarTenant: p.Tenant, "payerCurrency": string(party.Currency),
							contract.VarPayerLookup: contract.LookupResult{Result: contract.Result{Outcome: contract.Done}, Account: string(party.Account)},
						}))
					})
			})
		},
		func(_ shape.Payment, r contract.Result) shape.Variables {
			return failed(shape.VarLocalQuoteFailed, r, shape.PayerSide).With(shape.Variables{contract.VarPayerLookup: contract.LookupResult{Result: r}})
		})
}

// quoteFor asks a tenant's system what it charges for an amount.
func quoteFor(ctx context.Context, systems jobs.Systems, tenant, key string, account ams.Account, way ams.Direction, amount contract.Amount) ams.Outcome[localQuote] {
	sum, err := shape.Money(amount)
	if err != nil {
		return ams.Rejected[localQuote](ams.CodeInvalidRequest, "%s", err)
	}
	asked := jobs.Ask(ctx, systems, tenant, func(ctx context.Context, system ams.System) ams.Outcome[ams.Quote] {
		return system.Quote(ctx, ams.QuoteRequest{Reference: ams.Reference(key), Account: account, Direction: way, Amount: sum})
	})
	return then(asked, func(q ams.Quote) ams.Outcome[localQuote] {
		return ams.Done(localQuote{
			QuoteCode: string(q.Reference),
			FSPFee:    contract.Amount{Value: q.Fee.Decimal(), Currency: string(q.Fee.Currency)}, FSPCommission: contract.Amount{Value: q.Commission.Decimal(), Currency: string(q.Commission.Currency)},
		})
	})
}

// quoted is what both local quotes set.
func quoted(q localQuote, party ams.Party) shape.Variables {
	return shape.Variables{
		shape.VarLocalQuote: shape.TextOf(q), "fspFee": q.FSPFee, "fspCommission": q.FSPCommission, shape.VarAccount: string(party.Account),
	}
}
