package jobs

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Quote serves contract.JobQuote: may this amount arrive at the payee's account, and what does the institution charge for it?
func Quote(systems Systems) sdk.Handler {
	type input struct {
		Request contract.QuoteRequest `json:"request" required:"handler"`
		Net     bool                  `json:"quoteNetOfFee" doc:"if true, the fee is that of a credit which leaves the amount"`
	}
	type answer = contract.Answer[contract.QuoteResult]
	return sdk.HandleWith(contract.JobQuote, sdk.Handling[input, answer]{
		Key:   func(in input) string { return in.Request.Key },
		Calls: func(in input) string { return in.Request.Tenant },
		Do: func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[answer] {
			request := job.Variables.Request
			return reportRead(call(ctx, systems, request.Tenant, func(ctx context.Context, system ams.System) ams.Outcome[ams.Quote] {
				sum, err := amount(request.Amount)
				if err != nil {
					return invalid[ams.Quote](err)
				}
				credit := ams.QuoteRequest{
					Reference: ams.Reference(request.Key), Account: ams.Account(request.Account), Direction: ams.DirectionCredit, Amount: sum,
				}
				if job.Variables.Net {
					return quoteNet(ctx, system, credit)
				}
				return system.Quote(ctx, credit)
			}), func(quote ams.Quote) answer {
				return answer{Result: contract.QuoteResult{
					Result: contract.Result{Outcome: contract.Done, Reference: string(quote.Reference)},
					Fee:    contract.Amount{Value: quote.Fee.Decimal(), Currency: string(quote.Fee.Currency)},
				}}
			})
		},
		OnRejected: func(r sdk.Rejection) answer { return answer{Result: contract.QuoteResult{Result: rejected(r)}} },
	}, sdk.Lease(lease), sdk.Urgent())
}

// maxNetQuotes is enough for a fee of a third on any usual amount.
const maxNetQuotes = 32

// quoteNet raises a credit until the request's amount is left after its fee, because a percentage also applies to what was added for it.
func quoteNet(ctx context.Context, system ams.System, net ams.QuoteRequest) ams.Outcome[ams.Quote] {
	gross := net
	for range maxNetQuotes {
		outcome := system.Quote(ctx, gross)
		quote, done := outcome.Value()
		if !done {
			return outcome
		}
		if added, _ := gross.Amount.Sub(net.Amount); quote.Fee.Minor <= added.Minor {
			quote.Fee = added
			return ams.Done(quote)
		}
		var err error
		if gross.Amount, err = net.Amount.Add(quote.Fee); err != nil {
			return outcome // a fee in another currency is not taken from the credit
		}
		gross.Reference = ams.Reference(fmt.Sprintf("%s:%d", net.Reference, gross.Amount.Minor)) // a system may replay a quote
	}
	return ams.Rejected[ams.Quote](ams.CodeLimitExceeded, "no credit was found that leaves %s after its fee", net.Amount)
}
