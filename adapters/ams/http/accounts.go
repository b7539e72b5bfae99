package http

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/wire"
)

// account is the contract's Account.
type account struct {
	Account   ams.Account  `json:"account"`
	Name      string       `json:"name"`
	Currency  string       `json:"currency"`
	Status    ams.Standing `json:"status"`
	Balance   json.Number  `json:"balance"`
	Available json.Number  `json:"available"`
	// Attributes is decoded leniently, because an adapter may have used the name before the contract did.
	Attributes json.RawMessage `json:"attributes"`
}

func (a account) party() (ams.Party, error) {
	_, known := money.Currency(a.Currency).Scale()
	if a.Account == "" || !known || !slices.Contains([]ams.Standing{ams.StandingOpen, ams.StandingFrozen, ams.StandingClosed}, a.Status) {
		return ams.Party{}, errors.New("an account needs account, an ISO 4217 currency, and the status OPEN, FROZEN or CLOSED")
	}
	return ams.Party{Account: a.Account, Name: a.Name, Currency: money.Currency(a.Currency), Standing: a.Status}, nil
}

// withAttributes is account.party with the attributes that the tenant has listed.
func (c *core) withAttributes(a account) (ams.Party, error) {
	party, err := a.party()
	if err != nil || len(c.Attributes) == 0 || a.Attributes == nil {
		return party, err
	}
	all, err := a.attributes()
	if err != nil {
		return party, err
	}
	maps.DeleteFunc(all, func(name, _ string) bool { return !slices.Contains(c.Attributes, name) })
	party.Details = &ams.PartyDetails{Attributes: all}
	return party, nil
}

func (a account) attributes() (all map[string]string, _ error) {
	if a.Attributes != nil && json.Unmarshal(a.Attributes, &all) != nil {
		return nil, errors.New("attributes must be an object of strings")
	}
	return all, nil
}

// AccountAttributes implements ams.AttributeReader.
func (c *core) AccountAttributes(ctx context.Context, id ams.Account) ams.Outcome[map[string]string] {
	return getAccount(ctx, c, id, "", account.attributes)
}

func (a account) balance() (ams.Balance, error) {
	ledger, err := wire.Amount(a.Balance, a.Currency)
	if err != nil {
		return ams.Balance{}, fmt.Errorf("balance: %w", err)
	}
	available, err := wire.Amount(a.Available, a.Currency)
	if err != nil {
		return ams.Balance{}, fmt.Errorf("available: %w", err)
	}
	held, err := ledger.Sub(available)
	return ams.Balance{Account: a.Account, Ledger: ledger, Held: held, Available: available}, err
}

// getAccount reads a resource at or below an account.
func getAccount[W, T any](ctx context.Context, c *core, id ams.Account, below string, convert func(W) (T, error)) ams.Outcome[T] {
	if id == "" || id == "." || id == ".." { // as a path segment each would name another resource
		return ams.Rejected[T](ams.CodeAccountNotFound, "there is no account %q", id)
	}
	return get(ctx, c, "/accounts/"+url.PathEscape(string(id))+below, ams.CodeAccountNotFound, convert)
}

// LookupParty finds the account of an alias.
func (c *core) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	query := url.Values{"type": {id.Type}, "id": {id.Identifier}}
	if id.SubID != "" {
		query.Set("subId", id.SubID)
	}
	return get(ctx, c, "/parties?"+query.Encode(), ams.CodePartyNotFound, c.withAttributes)
}

// Party returns the holder and status of an account.
func (c *core) Party(ctx context.Context, id ams.Account) ams.Outcome[ams.Party] {
	return getAccount(ctx, c, id, "", c.withAttributes)
}

// Balance returns the balances of an account.
func (c *core) Balance(ctx context.Context, id ams.Account) ams.Outcome[ams.Balance] {
	return getAccount(ctx, c, id, "", account.balance)
}

// Quote charges nothing: the contract has no fees.
func (c *core) Quote(_ context.Context, r ams.QuoteRequest) ams.Outcome[ams.Quote] {
	free := money.Amount{Currency: r.Amount.Currency}
	return ams.Done(ams.Quote{Reference: r.Reference, Amount: r.Amount, Fee: free, Commission: free, Total: r.Amount})
}

// statement is the contract's Statement.
type statement struct {
	Currency string `json:"currency"`
	More     bool   `json:"more"`
	Lines    []struct {
		Sequence  int64         `json:"sequence"`
		At        time.Time     `json:"at"`
		Reference ams.Reference `json:"reference"`
		Operation ams.Operation `json:"operation"`
		Amount    json.Number   `json:"amount"`
		Balance   json.Number   `json:"balance"`
	} `json:"lines"`
}

// Statement returns a page of an account's postings.
func (c *core) Statement(ctx context.Context, r ams.StatementRequest) ams.Outcome[ams.Statement] {
	return getAccount(ctx, c, r.Account, fmt.Sprintf("/statement?after=%d&limit=%d", r.After, r.Limit), func(s statement) (ams.Statement, error) {
		page, last := ams.Statement{Account: r.Account, More: s.More}, r.After
		if s.Currency == "" || s.More && len(s.Lines) == 0 {
			return page, errors.New("a statement needs a currency, and at least one line if more is true")
		}
		for _, l := range s.Lines {
			amount, amountErr := wire.Amount(l.Amount, s.Currency)
			balance, balanceErr := wire.Amount(l.Balance, s.Currency)
			if err := errors.Join(amountErr, balanceErr); err != nil {
				return page, fmt.Errorf("line %d: %w", l.Sequence, err)
			}
			if l.Sequence <= last { // a reader that pages by sequence would never finish
				return page, fmt.Errorf("sequence %d follows %d, and must be greater", l.Sequence, last)
			}
			last = l.Sequence
			page.Lines = append(page.Lines, ams.Line{Sequence: l.Sequence, At: l.At, Reference: l.Reference, Operation: l.Operation, Amount: amount, Balance: balance})
		}
		return page, nil
	})
}

// HeldBefore lists the open holds that were placed before a time.
func (c *core) HeldBefore(ctx context.Context, before time.Time, limit int) ams.Outcome[[]ams.HeldAmount] {
	if c.DebitHolds {
		return ams.Rejected[[]ams.HeldAmount](ams.CodeUnsupported, "a core without holds cannot list them")
	}
	query := url.Values{"before": {before.UTC().Format("2006-01-02T15:04:05.000Z")}, "limit": {strconv.Itoa(limit)}}
	return get(ctx, c, "/holds?"+query.Encode(), ams.CodeUnsupported, func(list struct{ Holds []receipt }) (holds []ams.HeldAmount, _ error) {
		for _, h := range list.Holds {
			amount, err := wire.Amount(h.Amount, h.Currency)
			if err != nil {
				return nil, fmt.Errorf("hold %s: %w", h.Reference, err)
			}
			holds = append(holds, ams.HeldAmount{Reference: h.Reference, Account: h.Account, Amount: amount, Placed: h.At})
		}
		return holds, nil
	})
}

// Health calls the adapter's health check.
func (c *core) Health(ctx context.Context) error {
	r, err := c.call(ctx, http.MethodGet, "/health", nil)
	if err == nil && r.Status != http.StatusOK {
		err = fmt.Errorf("GET /health returned HTTP %d", r.Status)
	}
	return err
}
