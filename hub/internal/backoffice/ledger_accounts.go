package backoffice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment/public"
)

// Ledgers lets operators manage the accounts of the built-in ledgers, given by tenant.
func Ledgers(books map[string]*ledger.Ledger) Option { return func(a *API) { a.ledgers = books } }

// LedgerAccount is a customer's account in a built-in ledger.
type LedgerAccount struct {
	Account string `json:"account"`
	contract.AccountDetails
	Status    ams.Standing `json:"status"`
	Balance   string       `json:"balance"`
	Held      string       `json:"held"`
	Available string       `json:"available"`
}

// ledgerAPI manages the accounts of the built-in ledgers.
type ledgerAPI struct {
	ledgers map[string]*ledger.Ledger
	perform performFunc
}

// ledgerOf returns the ledger of the tenant in the path.
func (a *ledgerAPI) ledgerOf(r *request) (*ledger.Ledger, error) {
	if books := a.ledgers[r.PathValue("tenant")]; books != nil {
		return books, nil
	}
	return nil, refuse(http.StatusNotFound, "use a tenant whose accountSystem is ledger, on a node with the roles hub and connectors",
		"this node has no built-in ledger for the tenant %q", short(r.PathValue("tenant")))
}

// listAccounts serves GET /api/v1/ledgers/{tenant}/accounts.
func (a *ledgerAPI) listAccounts(r *request) (any, error) {
	q, err := r.query("after", "limit")
	if err != nil {
		return nil, err
	}
	limit, err := q.number("limit", 50, 1000)
	if err != nil {
		return nil, err
	}
	books, err := a.ledgerOf(r)
	if err != nil {
		return nil, err
	}
	accounts, err := books.Customers(r.Context(), ams.Account(q.Get("after")), limit+1)
	page := ops.List[LedgerAccount]{Items: []LedgerAccount{}}
	if len(accounts) > limit {
		accounts, page.Next = accounts[:limit], string(accounts[limit-1].Account)
	}
	for _, s := range accounts {
		details := contract.AccountDetails{Holder: s.Holder, Currency: string(s.Ledger.Currency)}
		for _, alias := range s.Aliases {
			details.Aliases = append(details.Aliases, contract.AccountAlias(alias))
		}
		page.Items = append(page.Items, LedgerAccount{string(s.Account), details, s.Standing, s.Ledger.Decimal(), s.Held.Decimal(), s.Available.Decimal()})
	}
	return page, err
}

var (
	accountName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)
	aliasType   = regexp.MustCompile(`^[A-Z][A-Z_]{0,31}$`)
)

// openAccount serves POST /api/v1/ledgers/{tenant}/accounts. An account opens empty, so that all money enters by funding.
func (a *ledgerAPI) openAccount(r *request) (any, error) {
	var body struct {
		why
		Account string `json:"account"`
		contract.AccountDetails
	}
	if err := r.read(&body); err != nil {
		return nil, err
	}
	books, err := a.ledgerOf(r)
	_, known := money.Currency(body.Currency).Scale()
	switch {
	case err != nil:
		return nil, err
	case !accountName.MatchString(body.Account):
		return nil, wrong("account must be 1 to 64 letters, digits, dots, hyphens and underscores, beginning with a letter or digit")
	case strings.TrimSpace(body.Holder) == "" || !printable(body.Holder, 128):
		return nil, wrong("displayName must be the holder's name, in at most 128 bytes")
	case !known:
		return nil, wrong("currency %q is not an ISO 4217 code", short(body.Currency))
	case len(body.Aliases) == 0 || len(body.Aliases) > 16:
		return nil, wrong("aliases must have 1 to 16 entries: payments find an account by its alias")
	}
	if err := checkAliases(r.Context(), books, ams.Account(body.Account), body.Aliases); err != nil {
		return nil, err
	}
	return a.perform(r, plan{
		kind: contract.ActionOpenAccount, reason: body.Reason, details: contract.ActionDetails{NewAccount: &body.AccountDetails},
		effect:  fmt.Sprintf("the account %s is opened in %s", body.Account, body.Currency),
		targets: []contract.ActionTarget{{Tenant: r.PathValue("tenant"), Account: body.Account}},
	})
}

// checkAliases rejects invalid aliases early: the ledger stores a rejected opening, which uses up the account's name.
func checkAliases(ctx context.Context, books *ledger.Ledger, account ams.Account, aliases []contract.AccountAlias) error {
	seen := map[contract.AccountAlias]bool{}
	for i, alias := range aliases {
		if !aliasType.MatchString(alias.Type) || alias.Identifier == "" || !printable(alias.Identifier+alias.SubID, 256) || seen[alias] {
			return wrong("alias %d needs a partyIdType such as MSISDN and a partyIdentifier, and must not be repeated", i+1)
		}
		seen[alias] = true
		if owner, taken := books.LookupParty(ctx, ams.PartyID(alias)).Value(); taken && owner.Account != account {
			return refuse(http.StatusConflict, "use another alias", "alias %d belongs to the account %s", i+1, owner.Account)
		}
		if alias.Type != public.AccountID || alias.Identifier == string(account) {
			continue
		}
		if _, exists := books.Balance(ctx, ams.Account(alias.Identifier)).Value(); exists {
			return refuse(http.StatusConflict, "use another alias", "alias %d is the id of another account", i+1)
		}
	}
	byID := ams.PartyID{Type: public.AccountID, Identifier: string(account)}
	if owner, taken := books.LookupParty(ctx, byID).Value(); taken && owner.Account != account {
		return refuse(http.StatusConflict, "use another id", "the id is an alias of the account %s", owner.Account)
	}
	return nil
}

// fundAccount serves POST /api/v1/ledgers/{tenant}/accounts/{account}/fund.
func (a *ledgerAPI) fundAccount(r *request) (any, error) {
	var body struct {
		why
		Amount    contract.Amount `json:"amount"`
		Reference string          `json:"reference"`
	}
	if err := r.read(&body); err != nil {
		return nil, err
	}
	amount, err := money.Parse(body.Amount.Value, body.Amount.Currency)
	switch {
	case err != nil:
		return nil, wrong("amount: %v", err)
	case !amount.IsPositive():
		return nil, wrong("amount must be above zero")
	case body.Reference == "" || !printable(body.Reference, 100):
		return nil, wrong("reference must identify the deposit in 1 to 100 bytes: each reference funds once")
	}
	return a.onAccount(r, plan{
		kind: contract.ActionFund, reason: body.Reason, details: contract.ActionDetails{Amount: &body.Amount, Reference: body.Reference},
		effect: fmt.Sprintf("%s is added to the account, unless the reference has funded it already", amount),
	})
}

// blockAccount serves POST /api/v1/ledgers/{tenant}/accounts/{account}/block.
func (a *ledgerAPI) blockAccount(r *request) (any, error) {
	return a.changeStatus(r, contract.ActionBlockAccount, "the account rejects new payments; open holds can still be booked or released")
}

// unblockAccount serves POST /api/v1/ledgers/{tenant}/accounts/{account}/unblock.
func (a *ledgerAPI) unblockAccount(r *request) (any, error) {
	return a.changeStatus(r, contract.ActionUnblockAccount, "the account accepts payments again")
}

func (a *ledgerAPI) changeStatus(r *request, kind contract.ActionKind, effect string) (any, error) {
	var body why
	if err := r.read(&body); err != nil {
		return nil, err
	}
	return a.onAccount(r, plan{kind: kind, reason: body.Reason, effect: effect})
}

// onAccount performs a plan on the account in the path, which must exist.
func (a *ledgerAPI) onAccount(r *request, p plan) (any, error) {
	books, err := a.ledgerOf(r)
	if err != nil {
		return nil, err
	}
	account, err := r.text("account")
	if err != nil {
		return nil, err
	}
	if _, missing := books.Balance(r.Context(), ams.Account(account)).Rejection(); missing {
		return nil, refuse(http.StatusNotFound, "see payhub account list", "account %q was not found", short(account))
	}
	p.targets = []contract.ActionTarget{{Tenant: r.PathValue("tenant"), Account: account}}
	return a.perform(r, p)
}

// changeAccount executes an action on an account. Only the ledger's rejection fails it; any other error is retried.
func (a *ledgerAPI) changeAccount(
	ctx context.Context, action contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	books, account := a.ledgers[t.Tenant], ams.Account(t.Account)
	var done string
	var err error
	switch {
	case books == nil:
		err = fmt.Errorf("this node has no built-in ledger for the tenant %q", t.Tenant)
	case action.Kind == contract.ActionOpenAccount && action.NewAccount != nil:
		spec := ledger.AccountSpec{Account: account, Holder: action.NewAccount.Holder, Opening: money.Amount{Currency: money.Currency(action.NewAccount.Currency)}}
		for _, alias := range action.NewAccount.Aliases {
			spec.Aliases = append(spec.Aliases, ams.PartyID(alias))
		}
		done, err = "the account is open", books.OpenAccount(ctx, spec)
	case action.Kind == contract.ActionFund && action.Amount != nil:
		amount, _ := money.Parse(action.Amount.Value, action.Amount.Currency) // the ledger rejects the zero value
		done, err = fmt.Sprintf("funded once with %s under the reference %s", amount, action.Reference), books.Fund(ctx, action.Reference, account, amount)
	case action.Kind == contract.ActionBlockAccount:
		done, err = "the account is blocked", books.SetStanding(ctx, account, ams.StandingFrozen)
	case action.Kind == contract.ActionUnblockAccount:
		done, err = "the account is unblocked", books.SetStanding(ctx, account, ams.StandingOpen)
	default:
		return failed("the action has no details"), nil
	}
	var rejection ams.Rejection
	switch {
	case err == nil:
		return succeeded("%s", done), nil
	case !errors.As(err, &rejection):
		return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
	case rejection.Code == ams.CodeReferenceConflict && action.Kind == contract.ActionOpenAccount:
		return failed("an account with this name and different details already exists"), nil // the ledger's reason names the holder
	}
	return failed("%s", rejection), nil
}
