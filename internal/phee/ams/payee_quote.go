package ams

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// RefuseQuote tells a scheme that a tenant will not take a transfer: request is the body of its POST /quotes, version the one
// that it wants the answer in. An error means that it should be told again.
type RefuseQuote func(ctx context.Context, tenant, version string, request json.RawMessage, refusal shape.ErrorInformation) error

// quotation is what payee-quote reads.
type quotation struct {
	shape.Payment
	QuoteRequest shape.Text[json.RawMessage] `json:"quoteSwitchRequest"`
	QuoteID      string                      `json:"quoteId"`
	Version      string                      `json:"version"`
}

// id is the quote's id. One of the flows waits by it, and nobody else sets it there.
func (q quotation) id() string {
	if q.QuoteID != "" {
		return q.QuoteID
	}
	return shape.ID(q.TransactionID, "quote")
}

func (q quotation) terms() (t terms) {
	_ = json.Unmarshal(q.QuoteRequest.Value, &t) // what it lacks is refused
	return t
}

// PayeeQuote serves payee-quote-{dfsp}: may this amount arrive, and what does it cost? When it may not, the flow ends without a
// word to the scheme, and the payer would wait for its timeouts: so the refusal is sent from here.
func PayeeQuote(dfsp string, systems jobs.Systems, refuse RefuseQuote) sdk.Handler {
	return sdk.Handle("payee-quote-"+dfsp, func(ctx context.Context, j sdk.Job[quotation]) sdk.Outcome[shape.Variables] {
		q := j.Variables
		refused := func(r contract.Result) sdk.Outcome[shape.Variables] {
			answer := failed(shape.VarQuoteFailed, r, shape.PayeeSide).With(shape.Variables{contract.VarQuote: contract.QuoteResult{Result: r}})
			if refuse != nil {
				why := shape.Refusal(r, shape.PayeeSide).Value
				answer[contract.VarRefusal] = contract.SchemeResult{Result: r, SchemeCode: why.ErrorInformation.Code} // to be said again
				err := refuse(ctx, q.Tenant, q.Version, q.QuoteRequest.Value, why)
				if err != nil && !jobs.Last(j.JobInfo) {
					return sdk.NotSent[shape.Variables](err)
				}
			}
			return sdk.Done(answer)
		}
		again := func(cause error) sdk.Outcome[shape.Variables] {
			if jobs.Last(j.JobInfo) && !sdk.IsBusy(cause) {
				return refused(contract.Result{Outcome: contract.Rejected, Code: contract.CodeTimeout, Source: contract.SourceTimer, Reason: "the account system did not respond in time"})
			}
			return sdk.NotSent[shape.Variables](cause)
		}
		return ams.Match(askPayee(ctx, systems, q),
			func(answer shape.Variables) sdk.Outcome[shape.Variables] { return sdk.Done(answer) },
			func(r ams.Rejection) sdk.Outcome[shape.Variables] { return refused(jobs.Refused(r.Code)) },
			again, again)
	}, sdk.Lease(lease))
}

// askPayee asks the payee's account system.
func askPayee(ctx context.Context, systems jobs.Systems, q quotation) ams.Outcome[shape.Variables] {
	t := q.terms()
	payee, sum := t.Payee.party(), t.Amount.Amount
	if payee.ID == "" {
		payee = q.To()
	}
	if sum.Value == "" {
		sum = q.Sum()
	}
	found := jobs.FindAccount(ctx, systems, contract.LookupRequest{Tenant: q.Tenant, Party: payee, Currency: sum.Currency})
	return then(found, func(party ams.Party) ams.Outcome[shape.Variables] {
		return then(quoteFor(ctx, systems, q.Tenant, q.Key(contract.OpQuote), party.Account, ams.DirectionCredit, sum),
			func(l localQuote) ams.Outcome[shape.Variables] {
				return ams.Done(quoted(l, party).With(shape.Variables{
					shape.VarQuoteFailed:    false,
					shape.VarQuoteID:        q.id(),
					contract.VarQuote:       contract.QuoteResult{Result: contract.Result{Outcome: contract.Done, Reference: l.QuoteCode}, Fee: l.FSPFee},
					contract.VarPayeeLookup: contract.LookupResult{Result: contract.Result{Outcome: contract.Done}, Account: string(party.Account)},
				}))
			})
	})
}
