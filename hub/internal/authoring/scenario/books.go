package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/jobs"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// books are the account systems of one case. Opening a ledger takes much longer than a case, so all cases and tenants share one,
// and each has a prefix for its accounts, aliases and keys.
type books struct {
	ledger  *ledger.Ledger
	number  int
	tenants map[string]tenantSpec
}

func (b books) prefix(tenant string) string { return fmt.Sprintf("%d/%s/", b.number, tenant) }

func (b books) open(ctx context.Context) error {
	for _, tenant := range sortedKeys(b.tenants) {
		for _, name := range sortedKeys(b.tenants[tenant].Accounts) {
			if err := b.openAccount(ctx, tenant, name); err != nil {
				return fmt.Errorf("account %s: %w", name, err)
			}
		}
	}
	return nil
}

func (b books) openAccount(ctx context.Context, tenant, name string) error {
	a, usual := b.tenants[tenant].Accounts[name], defaultTenants()[tenant].Accounts[name]
	balance, err := parseAmount(cmp.Or(a.Balance, usual.Balance))
	if err != nil {
		return fmt.Errorf("balance: %w", err)
	}
	party, err := parseParty(cmp.Or(a.Alias, usual.Alias, "ACCOUNT_ID:"+name))
	if err != nil {
		return err
	}
	return b.ledger.OpenAccount(ctx, ledger.AccountSpec{
		Account: ams.Account(b.prefix(tenant) + name), Holder: cmp.Or(a.Holder, usual.Holder, name), Opening: balance,
		Aliases: []ams.PartyID{{Type: party.Type, Identifier: b.prefix(tenant) + party.ID}},
	})
}

// parseAmount reads "10.50 USD" or "USD 10.50".
func parseAmount(text string) (money.Amount, error) {
	words := strings.Fields(text)
	if len(words) != 2 {
		return money.Amount{}, fmt.Errorf("%q must be a number and a currency, such as 10.50 USD", text)
	}
	if _, err := money.ParseCurrency(words[0]); err == nil {
		return money.ParseSigned(words[1], words[0])
	}
	return money.ParseSigned(words[0], words[1])
}

func parseParty(text string) (contract.Party, error) {
	kind, id, ok := strings.Cut(text, ":")
	if !ok {
		return contract.Party{}, fmt.Errorf("the party %q must be a type and an identifier, such as %s", text, defaultPayer)
	}
	if kind == "MSISDN" {
		id = strings.TrimPrefix(id, "+")
	}
	return contract.Party{Type: kind, ID: id}, nil
}

// balance finds an account by its name, or by TENANT/NAME if two tenants have it.
func (b books) balance(ctx context.Context, name string) (ams.Balance, error) {
	var found []ams.Account
	for tenant, t := range b.tenants {
		account := strings.TrimPrefix(name, tenant+"/")
		if _, has := t.Accounts[account]; has {
			found = append(found, ams.Account(b.prefix(tenant)+account))
		}
	}
	if len(found) != 1 {
		return ams.Balance{}, fmt.Errorf("%d tenants have an account %q: declare it under tenants, or write TENANT/ACCOUNT", len(found), name)
	}
	outcome := b.ledger.Balance(ctx, found[0])
	balance, _ := outcome.Value()
	return balance, outcome.Err()
}

// amsRequest has the fields of every account system job.
type amsRequest struct {
	Tenant, Key, HoldKey, OriginalKey, Account, Currency, Reason string
	Operation                                                    contract.Operation
	Party                                                        contract.Party
	Amount                                                       contract.Amount
}

// serves reports whether a job type is that of an account system.
func serves(jobType string) bool {
	switch jobType {
	case contract.JobLookup, contract.JobQuote, contract.JobStatus, contract.JobHold, contract.JobCredit, contract.JobBook, contract.JobRelease, contract.JobReverse:
		return true
	}
	return false
}

// do executes a job and returns its result.
func (b books) do(ctx context.Context, jobType string, request json.RawMessage) (any, error) {
	var r amsRequest
	if err := json.Unmarshal(request, &r); err != nil {
		return nil, fmt.Errorf("the variable request is not valid: %w", err)
	}
	if _, known := b.tenants[r.Tenant]; !known {
		return jobs.Refused(ams.Code(contract.CodeUnknownTenant)), nil
	}
	prefix, systems := b.prefix(r.Tenant), func(string) (ams.System, bool) { return b.ledger, true }
	key, account := ams.Reference(prefix+r.Key), ams.Account(prefix+r.Account)
	amount, err := money.Parse(r.Amount.Value, r.Amount.Currency)
	switch jobType {
	case contract.JobLookup:
		r.Party.ID = prefix + r.Party.ID
		outcome := jobs.FindAccount(ctx, systems, contract.LookupRequest{Party: r.Party, Currency: r.Currency})
		party, _ := outcome.Value()
		return contract.LookupResult{Result: resultOf(outcome, ""), Account: strings.TrimPrefix(string(party.Account), prefix), Name: party.Name}, nil
	case contract.JobStatus:
		result, _ := jobs.Became(ctx, systems, contract.StatusRequest{Operation: r.Operation, Key: string(key)})
		result.Reference = strings.TrimPrefix(result.Reference, prefix)
		return result, nil
	case contract.JobRelease:
		return resultOf(b.ledger.Release(ctx, ams.ReleaseRequest{Reference: key, Hold: ams.Reference(prefix + r.HoldKey)}), r.Key), nil
	case contract.JobReverse:
		return resultOf(b.ledger.Reverse(ctx, ams.ReverseRequest{Reference: key, Original: ams.Reference(prefix + r.OriginalKey), Reason: r.Reason}), r.Key), nil
	}
	switch {
	case err != nil:
		return jobs.Refused(ams.CodeInvalidRequest), nil
	case jobType == contract.JobQuote:
		outcome := b.ledger.Quote(ctx, ams.QuoteRequest{Reference: key, Account: account, Direction: ams.DirectionCredit, Amount: amount})
		return contract.QuoteResult{Result: resultOf(outcome, r.Key), Fee: contract.Amount{Value: "0", Currency: r.Amount.Currency}}, nil
	case jobType == contract.JobHold:
		return resultOf(b.ledger.Hold(ctx, ams.HoldRequest{Reference: key, Account: account, Amount: amount}), r.Key), nil
	case jobType == contract.JobCredit:
		return resultOf(b.ledger.Credit(ctx, ams.CreditRequest{Reference: key, Account: account, Amount: amount}), r.Key), nil
	}
	return resultOf(b.ledger.Book(ctx, ams.BookRequest{Reference: key, Hold: ams.Reference(prefix + r.HoldKey), Amount: amount}), r.Key), nil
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
