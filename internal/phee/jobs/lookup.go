package jobs

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// Lookup serves contract.JobLookup: whose account is this party's? An account that could take no part in a payment in this
// currency is refused here already, before anything is held.
func Lookup(systems Systems) sdk.Handler {
	type input = lookupInput
	type answer = contract.Answer[lookupResult]
	return sdk.HandleWith(contract.JobLookup, sdk.Handling[input, answer]{
		Calls: func(in input) string { return in.Request.Tenant },
		Do: func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[answer] {
			request := job.Variables.Request
			if recorded, found := job.Variables.recorded(); found {
				return sdk.Done(answer{Result: lookupResult{LookupResult: recorded}})
			}
			return reportRead(call(ctx, systems, request.Tenant, func(ctx context.Context, system ams.System) ams.Outcome[ams.Party] {
				if job.Variables.AnyStanding {
					return amscall.FindParty(ctx, system, request.Party)
				}
				return lookUp(ctx, system, request)
			}), func(party ams.Party) answer {
				found := lookupResult{LookupResult: contract.LookupResult{Account: string(party.Account), Name: party.Name}}
				if party.Details != nil {
					found.Attributes = party.Details.Attributes
				}
				found.Outcome = contract.Done
				if request.Currency == "" {
					found.Currency = string(party.Currency)
				}
				return answer{Result: found}
			})
		},
		OnRejected: func(r sdk.Rejection) answer {
			return answer{Result: lookupResult{LookupResult: contract.LookupResult{Result: rejected(r)}}}
		},
	}, sdk.Lease(lease), sdk.Urgent())
}

// lookupResult extends the contract's type, which must stay comparable.
type lookupResult struct {
	contract.LookupResult
	Attributes map[string]string `json:"attributes,omitempty" doc:"what the tenant shows of the account, such as the amount due"`
}

// lookupInput is the request of a lookup, with the accounts that a refund must use.
type lookupInput struct {
	Request  contract.LookupRequest `json:"request" required:"handler"`
	Accounts json.RawMessage        `json:"refundAccounts,omitempty"`

	AnyStanding bool `json:"lookupAnyStanding,omitempty" doc:"also find an account that is frozen or closed"`
}

// recorded is the account that the requested party had in the payment that is being refunded.
func (in lookupInput) recorded() (contract.LookupResult, bool) {
	var accounts []contract.RecordedAccount
	_ = json.Unmarshal(in.Accounts, &accounts) // only a refund has them; its terms reject a credit with any other account
	for _, a := range accounts {
		a.Party.FSP = in.Request.Party.FSP
		if a.Tenant == in.Request.Tenant && a.Party == in.Request.Party {
			return contract.LookupResult{Result: contract.Result{Outcome: contract.Done}, Account: a.Account, Name: a.Name}, true
		}
	}
	return contract.LookupResult{}, false
}

func lookUp(ctx context.Context, system ams.System, request contract.LookupRequest) ams.Outcome[ams.Party] {
	outcome := amscall.FindParty(ctx, system, request.Party)
	party, found := outcome.Value()
	if !found {
		return outcome
	}
	if rejection := amscall.Unusable(party, money.Currency(request.Currency)); rejection != nil {
		return ams.Rejected[ams.Party](rejection.Code, "%s", rejection.Reason)
	}
	return outcome
}
