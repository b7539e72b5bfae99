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

// isSameAccount ignores the spaces and the letter case with which people type an account, as in an IBAN in groups of four.
func isSameAccount(a, b string) bool {
	return strings.EqualFold(strings.Join(strings.Fields(a), ""), strings.Join(strings.Fields(b), ""))
}

// spellingAmong returns the one of some names that is the same account as a name, or "". An exact match comes first.
func spellingAmong(names []string, name string) string {
	if slices.Contains(names, name) {
		return name
	}
	if i := slices.IndexFunc(names, func(other string) bool { return isSameAccount(other, name) }); i >= 0 {
		return names[i]
	}
	return ""
}

// selectedAccount returns the file's spelling of the declared account, if that is one of several. Otherwise it returns "", and the
// declared name is that of the file's only account.
func selectedAccount(declared string, content []byte, options statement.Options) (string, error) {
	if declared == "" || len(content) == 0 {
		return "", nil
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
	if err != nil || len(seen) < 2 {
		return "", err
	}
	names := slices.Sorted(maps.Keys(seen))
	if selected := spellingAmong(names, declared); selected != "" {
		return selected, nil
	}
	return "", fmt.Errorf("the file has no account %.64q, only %s", declared, listOf(names))
}

// storedSpelling returns the name under which earlier statements have an account, so that another spelling adds no second balance.
func (r *intake) storedSpelling(name string) string {
	if spelling, isKnown := r.spellings[name]; isKnown || name == "" {
		return spelling
	}
	var stored []ops.StatementAccount
	for _, s := range r.statements {
		stored = append(stored, s.Accounts...)
	}
	r.spellings[name] = cmp.Or(spellingAmong(namesOfAccounts(stored), name), name)
	return r.spellings[name]
}

// noteAccount records that the run's statement has an account, and returns its name.
func (r *intake) noteAccount(name string, currency money.Currency) string {
	a := ops.StatementAccount{Name: r.storedSpelling(cmp.Or(r.options.Account, name)), Currency: string(currency)}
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
