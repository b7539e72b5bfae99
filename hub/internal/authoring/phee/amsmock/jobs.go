// Package amsmock lets a scenario run a flow without legs: it starts such a flow, and serves its ams.* jobs from the case's ledger.
package amsmock

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee/jobs"
)

// amsRequest has the fields of every account system job.
type amsRequest struct {
	Tenant, Key, HoldKey, OriginalKey, Account, Currency, Reason string
	Operation                                                    contract.Operation
	Party                                                        contract.Party
	Amount                                                       contract.Amount
}

// Serves reports whether a job type is that of an account system.
func Serves(jobType string) bool {
	switch jobType {
	case contract.JobLookup, contract.JobQuote, contract.JobStatus,
		contract.JobHold, contract.JobCredit, contract.JobBook, contract.JobRelease, contract.JobReverse:
		return true
	}
	return false
}

// Books are the account systems of one case.
type Books struct {
	Ledger *ledger.Ledger
	// Prefixes begin the accounts, aliases and keys of each tenant in the ledger.
	Prefixes map[string]string
}

// Do executes a job and returns its result.
func (b Books) Do(ctx context.Context, jobType string, request json.RawMessage) (any, error) {
	var r amsRequest
	if err := json.Unmarshal(request, &r); err != nil {
		return nil, fmt.Errorf("the variable request is not valid: %w", err)
	}
	prefix, known := b.Prefixes[r.Tenant]
	if !known {
		return jobs.Refused(ams.Code(contract.CodeUnknownTenant)), nil
	}
	systems := func(string) (ams.System, bool) { return b.Ledger, true }
	key, account := ams.Reference(prefix+r.Key), ams.Account(prefix+r.Account)
	amount, err := money.Parse(r.Amount.Value, r.Amount.Currency)
	switch jobType {
	case contract.JobLookup:
		r.Party.ID = prefix + r.Party.ID
		outcome := jobs.FindAccount(ctx, systems, contract.LookupRequest{Party: r.Party, Currency: r.Currency})
		party, _ := outcome.Value()
		account := strings.TrimPrefix(string(party.Account), prefix)
		return contract.LookupResult{Result: resultOf(outcome, ""), Account: account, Name: party.Name}, nil
	case contract.JobStatus:
		result, _ := jobs.Became(ctx, systems, contract.StatusRequest{Operation: r.Operation, Key: string(key)})
		result.Reference = strings.TrimPrefix(result.Reference, prefix)
		return result, nil
	case contract.JobRelease:
		return resultOf(b.Ledger.Release(ctx, ams.ReleaseRequest{Reference: key, Hold: ams.Reference(prefix + r.HoldKey)}), r.Key), nil
	case contract.JobReverse:
		original := ams.Reference(prefix + r.OriginalKey)
		return resultOf(b.Ledger.Reverse(ctx, ams.ReverseRequest{Reference: key, Original: original, Reason: r.Reason}), r.Key), nil
	}
	switch {
	case err != nil:
		return jobs.Refused(ams.CodeInvalidRequest), nil
	case jobType == contract.JobQuote:
		outcome := b.Ledger.Quote(ctx, ams.QuoteRequest{Reference: key, Account: account, Direction: ams.DirectionCredit, Amount: amount})
		return contract.QuoteResult{Result: resultOf(outcome, r.Key), Fee: contract.Amount{Value: "0", Currency: r.Amount.Currency}}, nil
	case jobType == contract.JobHold:
		return resultOf(b.Ledger.Hold(ctx, ams.HoldRequest{Reference: key, Account: account, Amount: amount}), r.Key), nil
	case jobType == contract.JobCredit:
		return resultOf(b.Ledger.Credit(ctx, ams.CreditRequest{Reference: key, Account: account, Amount: amount}), r.Key), nil
	}
	hold := ams.Reference(prefix + r.HoldKey)
	return resultOf(b.Ledger.Book(ctx, ams.BookRequest{Reference: key, Hold: hold, Amount: amount}), r.Key), nil
}

func resultOf[T any](outcome ams.Outcome[T], reference string) contract.Result {
	if rejection, rejected := outcome.Rejection(); rejected {
		return jobs.Refused(rejection.Code)
	}
	if outcome.Err() != nil {
		return contract.Result{Outcome: contract.Unknown, Reason: outcome.Err().Error()}
	}
	return contract.Result{Outcome: contract.Done, Reference: reference}
}

// Rejection returns the result of a job that an account system has rejected.
func Rejection(code string) contract.Result { return jobs.Refused(ams.Code(code)) }
