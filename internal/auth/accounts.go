package auth

import (
	"context"
	"fmt"
	"regexp"
)

var accountForm = regexp.MustCompile(`^(MSISDN/[0-9]+|(EMAIL|PERSONAL_ID|BUSINESS|DEVICE|ACCOUNT_ID|IBAN|ALIAS)/[^/]+)(/[^/]+)?$`)

// Accounts returns the accounts that a request's caller is limited to; nil if it has all of its tenant's.
func Accounts(ctx context.Context) []string {
	if a, ok := FromContext(ctx); ok {
		return a.Accounts
	}
	return nil
}

// Reach is what the API keys of one client reach at a tenant. The zero value is that of a client without a valid key.
type Reach struct {
	// WholeTenant is true if a valid key is not limited to accounts.
	WholeTenant bool
	// Accounts are those that all valid, limited keys share. They are sorted.
	Accounts []string
	// Revoked is true if no key is valid, because the last one was revoked.
	Revoked bool
}

func (a Assignment) validateAccounts() error {
	switch {
	case a.Accounts == nil:
		return nil
	case len(a.Accounts) == 0:
		return fmt.Errorf("the role %s has an empty list of accounts: name some, or leave the list out to allow all", a.Role)
	case a.Role != PaymentClient || len(a.Tenants) != 1:
		return fmt.Errorf("only a %s of one tenant can be limited to accounts", PaymentClient)
	}
	for _, account := range a.Accounts {
		if !accountForm.MatchString(account) {
			return fmt.Errorf("the account %q must be a party's type and id, such as MSISDN/27710101999 or ACCOUNT_ID/17", account)
		}
	}
	return nil
}

// Admit checks the rule of a route. A subject with limited accounts passes only the routes that keep to them.
func (s *Subject) Admit(rule Rule) error {
	if len(s.Accounts) > 0 && !rule.ByAccount && rule.Action != Identify {
		return fmt.Errorf("%q is limited to some accounts, so it can use only /v1", s.Name)
	}
	return s.Check(rule.Action, rule.Resource)
}
