package places

import (
	"context"
	"regexp"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/repost"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment/public"
)

// Opening is the request of [Kinds.OpenAccount].
type Opening struct {
	Reason  string `json:"reason"`
	Tenant  string `json:"-"`
	Account string `json:"account"`
	contract.AccountDetails
}

// OpenAccount opens an account in a built-in ledger. It opens empty, so that all money enters by funding.
func (k *Kinds) OpenAccount() action.Kind[Opening] {
	return action.Kind[Opening]{
		Rules: action.Rules{
			Name: contract.ActionOpenAccount, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Unaffected, Moves: action.NoMoney,
		},
		Plan: k.planOpening,
		Effect: func(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
			return action.Describe("the account %s is opened in %s", a.Targets[0].Account, a.NewAccount.Currency), nil
		},
		Run: k.onLedger(openAccount),
	}
}

var (
	accountName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)
	aliasType   = regexp.MustCompile(`^[A-Z][A-Z_]{0,31}$`)
)

func (k *Kinds) planOpening(ctx context.Context, _ action.Caller, r Opening) (plan action.Plan, err error) {
	books, err := k.LedgerOf(r.Tenant)
	_, knownCurrency := money.Currency(r.Currency).Scale()
	switch {
	case err != nil:
		return plan, err
	case !accountName.MatchString(r.Account):
		return plan, action.Invalid("account must be 1 to 64 letters, digits, dots, hyphens and underscores, beginning with a letter or digit").
			Coded("account-invalid")
	case strings.TrimSpace(r.Holder) == "" || !action.Printable(r.Holder, 128):
		return plan, action.Invalid("displayName must be the holder's name, in at most 128 bytes")
	case !knownCurrency:
		return plan, action.Invalid("currency %q is not an ISO 4217 code", action.Short(r.Currency)).Coded("currency-invalid")
	case len(r.Aliases) == 0 || len(r.Aliases) > 16:
		return plan, action.Invalid("aliases must have 1 to 16 entries: payments find an account by its alias")
	}
	return action.Plan{
		Reason: r.Reason, Targets: []contract.ActionTarget{{Tenant: r.Tenant, Account: r.Account}},
		Details: contract.ActionDetails{NewAccount: &r.AccountDetails},
	}, checkAliases(ctx, books, ams.Account(r.Account), r.Aliases)
}

// checkAliases rejects invalid aliases early: the ledger stores a rejected opening, which uses up the account's name.
func checkAliases(ctx context.Context, books *ledger.Ledger, account ams.Account, aliases []contract.AccountAlias) error {
	seen := map[contract.AccountAlias]bool{}
	for i, alias := range aliases {
		if !aliasType.MatchString(alias.Type) || alias.Identifier == "" || !action.Printable(alias.Identifier+alias.SubID, 256) || seen[alias] {
			return action.Invalid("alias %d needs a partyIdType such as MSISDN and a partyIdentifier, and must not be repeated", i+1).
				Coded("alias-invalid")
		}
		seen[alias] = true
		if owner, taken := books.LookupParty(ctx, ams.PartyID(alias)).Value(); taken && owner.Account != account {
			return action.Conflict("use another alias", "alias %d belongs to the account %s", i+1, owner.Account).Coded("alias-taken")
		}
		if alias.Type != public.AccountID || alias.Identifier == string(account) {
			continue
		}
		if _, exists := books.Balance(ctx, ams.Account(alias.Identifier)).Value(); exists {
			return action.Conflict("use another alias", "alias %d is the id of another account", i+1).Coded("alias-taken")
		}
	}
	byID := ams.PartyID{Type: public.AccountID, Identifier: string(account)}
	if owner, taken := books.LookupParty(ctx, byID).Value(); taken && owner.Account != account {
		return action.Conflict("use another id", "the id is an alias of the account %s", owner.Account).Coded("alias-taken")
	}
	return nil
}

func openAccount(ctx context.Context, books *ledger.Ledger, a contract.OperatorAction, account ams.Account) (string, error) {
	if a.NewAccount == nil {
		return "", errNoDetails
	}
	return "the account is open", books.OpenAccount(ctx, repost.Opening(account, *a.NewAccount))
}
