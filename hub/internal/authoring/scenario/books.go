package scenario

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/authoring/phee/amsmock"
)

// books are the account systems of one case. Opening a ledger takes much longer than a case, so all cases and tenants share one,
// and each has a prefix for its accounts, aliases and keys.
type books struct {
	ledger  *ledger.Ledger
	number  int
	tenants map[string]tenantSpec
}

func (b books) prefix(tenant string) string { return fmt.Sprintf("%d/%s/", b.number, tenant) }

// forJobs returns the books as the ams.* jobs see them.
func (b books) forJobs() amsmock.Books {
	prefixes := map[string]string{}
	for tenant := range b.tenants {
		prefixes[tenant] = b.prefix(tenant)
	}
	return amsmock.Books{Ledger: b.ledger, Prefixes: prefixes}
}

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
