package reconcile

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/statement"
	"github.com/payhub/payhub/internal/ops"
)

// selectsAccount reports whether the declared account is one of several in a file. Otherwise it is the name of the file's only account.
func selectsAccount(declared string, content []byte, options statement.Options) (bool, error) {
	if declared == "" || len(content) == 0 {
		return false, nil
	}
	seen := map[string]bool{}
	summary, err := statement.Read(content, options, func(row statement.Row) error {
		seen[row.Account] = true
		return nil
	})
	for _, b := range summary.Balances {
		seen[b.Account] = true
	}
	delete(seen, "")
	if err == nil && len(seen) > 1 && !seen[declared] {
		err = fmt.Errorf("the file has no account %.64q, only %s", declared, listOf(slices.Sorted(maps.Keys(seen))))
	}
	return len(seen) > 1, err
}

// noteAccount records that the run's statement has an account, and returns its name.
func (r *intake) noteAccount(name string, currency money.Currency) string {
	a := ops.StatementAccount{Name: cmp.Or(r.options.Account, name), Currency: string(currency)}
	if !slices.Contains(r.accounts, a) {
		r.accounts = append(r.accounts, a)
	}
	return a.Name
}

func namesOfAccounts(accounts []ops.StatementAccount) (names []string) {
	for _, a := range accounts {
		if a.Name != "" && !slices.Contains(names, a.Name) {
			names = append(names, a.Name)
		}
	}
	return names
}

// assignAccounts gives the accounts of a statement their keys. It fails if it cannot tell which of them are the rail's.
func assignAccounts(c *ops.StoredStatement, stored []ops.StoredStatement) error {
	var atPlace []ops.StatementAccount
	for _, old := range stored {
		if sharePlace(c, &old) || placeOf(c) == placeOf(&old) {
			atPlace = append(atPlace, old.Accounts...)
		}
	}
	for i, a := range c.Accounts {
		unlike := func(o ops.StatementAccount) bool { return o.Currency != a.Currency || o.Name == "" }
		known := slices.DeleteFunc(slices.Clone(atPlace), unlike)
		inFile := namesOfAccounts(slices.DeleteFunc(slices.Clone(c.Accounts), unlike))
		name := a.Name
		if name == "" && len(inFile) == 1 {
			name = inFile[0]
		}
		at := slices.IndexFunc(known, func(o ops.StatementAccount) bool { return o.Name == name })
		switch {
		case at >= 0:
			c.Accounts[i].Key = known[at].Key
		case len(inFile) > 1:
			return fmt.Errorf("the file has the accounts %s: select the rail's with --account, once for each", listOf(inFile))
		case name == "" && len(namesOfAccounts(known)) > 1 && !c.List:
			return fmt.Errorf("the file names no account, and %s has %s: name one with --account",
				cmp.Or(placeOf(c), "the tenant"), strings.Join(namesOfAccounts(known), " and "))
		case len(known) > 0:
			c.Accounts[i].Key = name
		}
	}
	return nil
}

// keyOfAccount returns the key of one of a statement's accounts.
func keyOfAccount(s *ops.StoredStatement, name, currency string) string {
	for _, a := range s.Accounts {
		if a.Name == name && a.Currency == currency {
			return a.Key
		}
	}
	return ""
}

// hasAccountsOf reports whether a statement has every account of an older one.
func hasAccountsOf(c, old *ops.StoredStatement) bool {
	return !slices.ContainsFunc(old.Accounts, func(o ops.StatementAccount) bool {
		return !slices.ContainsFunc(c.Accounts, func(a ops.StatementAccount) bool { return a.Key == o.Key && a.Currency == o.Currency })
	})
}

// findNewAccounts notes the named accounts that no earlier statement of the rail has. A statement of no known rail is compared with
// all others. The first statement has nothing to be compared with.
func (r *intake) findNewAccounts(c *ops.StoredStatement) error {
	var earlier []ops.StatementAccount
	for _, old := range r.statements {
		if sharePlace(c, &old) || placeOf(c) == "" {
			earlier = append(earlier, old.Accounts...)
		}
	}
	known := namesOfAccounts(earlier)
	added := slices.DeleteFunc(namesOfAccounts(c.Accounts), func(name string) bool { return slices.Contains(known, name) })
	if len(earlier) == 0 || len(added) == 0 {
		return nil
	}
	c.Summary.NewAccounts = added
	knownOnly := r.options.KnownAccountsOnly || r.isUnchecked() && r.rail == nil
	if !knownOnly || r.options.NewAccount || r.removal.dryRun {
		return nil
	}
	hold := ops.StatementHold{NewAccounts: added, KnownAccounts: known}
	return heldError{hold, "the file has an account that no earlier statement has: check that it is the right file"}
}
