package fineract

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/wire"
	"github.com/payhub/payhub/flows/contract/money"
)

// account is an account as the interoperation API shows it.
type account struct {
	ID        string      `json:"accountId"`
	Currency  string      `json:"currency"`
	Balance   json.Number `json:"accountBalance"`
	Available json.Number `json:"availableBalance"`
	Status    string      `json:"status"`
	SubStatus string      `json:"subStatus"`
	ClientID  int64       `json:"clientId"`
}

func (a account) standing() ams.Standing {
	switch {
	case a.Status != "ACTIVE":
		return ams.StandingClosed
	case a.SubStatus == "BLOCK" || a.SubStatus == "BLOCK_DEBIT" || a.SubStatus == "BLOCK_CREDIT":
		return ams.StandingFrozen
	default:
		return ams.StandingOpen
	}
}

func (a account) party(name string) ams.Party {
	return ams.Party{Account: ams.Account(a.ID), Name: name, Currency: money.Currency(a.Currency), Standing: a.standing()}
}

func (c *core) account(ctx context.Context, id ams.Account) ams.Outcome[account] {
	if id == "" {
		return ams.Rejected[account](ams.CodeAccountNotFound, "no account is named")
	}
	if _, loan := id.Loan(); loan {
		return notOfALoan[account](id)
	}
	return ask[account](ctx, c, "/interoperation/accounts/"+url.PathEscape(string(id)))
}

// LookupParty finds the account of an identifier and the name of its client.
func (c *core) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	if id.Type == "ACCOUNT_ID" && id.SubID == "LOAN" {
		return c.borrower(ctx, id.Identifier)
	}
	path := "/interoperation/parties/" + url.PathEscape(id.Type) + "/" + url.PathEscape(id.Identifier)
	if id.SubID != "" {
		path += "/" + url.PathEscape(id.SubID)
	}
	found := ask[struct {
		Account ams.Account `json:"accountId"`
	}](ctx, c, path)
	if no, refused := found.Rejection(); refused && no.Code == ams.CodeInvalidRequest {
		return ams.Rejected[ams.Party](ams.CodePartyNotFound, "%s", no.Reason) // a type that Fineract does not have
	}
	return then(found, func(f struct {
		Account ams.Account `json:"accountId"`
	},
	) ams.Outcome[ams.Party] {
		return then(c.account(ctx, f.Account), func(a account) ams.Outcome[ams.Party] {
			type client struct {
				Name string `json:"displayName"`
			}
			owner := ask[client](ctx, c, fmt.Sprintf("/clients/%d", a.ClientID))
			return then(owner, func(o client) ams.Outcome[ams.Party] { return ams.Done(a.party(o.Name)) })
		})
	})
}

// Party is an account without its client's name.
func (c *core) Party(ctx context.Context, id ams.Account) ams.Outcome[ams.Party] {
	if number, is := id.Loan(); is {
		return then(c.loan(ctx, number), func(l loan) ams.Outcome[ams.Party] { return ams.Done(l.party("")) })
	}
	return then(c.account(ctx, id), func(a account) ams.Outcome[ams.Party] { return ams.Done(a.party("")) })
}

// Balance is what Fineract says; what is not available counts as held, a minimum balance included.
func (c *core) Balance(ctx context.Context, id ams.Account) ams.Outcome[ams.Balance] {
	return then(c.account(ctx, id), func(a account) ams.Outcome[ams.Balance] {
		ledger, err := wire.Amount(a.Balance, a.Currency)
		if err != nil {
			return ams.NotSent[ams.Balance](fmt.Errorf("fineract's balance of %q: %w", id, err))
		}
		available, err := wire.Amount(a.Available, a.Currency)
		if err != nil {
			return ams.NotSent[ams.Balance](fmt.Errorf("fineract's available balance of %q: %w", id, err))
		}
		held := money.Amount{Minor: ledger.Minor - available.Minor, Currency: ledger.Currency}
		return ams.Done(ams.Balance{Account: id, Ledger: ledger, Held: held, Available: available})
	})
}

// day is a date at midnight UTC. Fineract writes one as [2026, 1, 31] or as "2026-01-31", by endpoint and version.
type day struct{ time.Time }

// UnmarshalJSON reads both forms; null is the zero time.
func (d *day) UnmarshalJSON(value []byte) error {
	var numbers []int
	if json.Unmarshal(value, &numbers) == nil {
		if len(numbers) >= 3 {
			d.Time = time.Date(numbers[0], time.Month(numbers[1]), numbers[2], 0, 0, 0, 0, time.UTC)
		}
		return nil
	}
	var text string
	err := json.Unmarshal(value, &text)
	if err == nil {
		d.Time, err = time.Parse(time.DateOnly, text[:min(len(text), len(time.DateOnly))])
	}
	return err
}

// Statement lists an account's debits and credits. The references are those in the notes that go with transfers; what was not
// moved by payhub has none, nor has a fee. It reads the savings API, because the interoperation statement fails with 500 in Fineract
// 1.10. The running balances there include holds, so the balance is summed here.
func (c *core) Statement(ctx context.Context, request ams.StatementRequest) ams.Outcome[ams.Statement] {
	if _, loan := request.Account.Loan(); loan {
		return notOfALoan[ams.Statement](request.Account)
	}
	return then(c.savings(ctx, request.Account), func(s savings) ams.Outcome[ams.Statement] {
		page, balance := ams.Statement{Account: request.Account}, money.Amount{Currency: money.Currency(s.Currency.Code)}
		var unreadable error
		read := c.history(ctx, s, search{keep: func(t transaction) bool {
			if t.Reversed || t.Entry == "" || t.Type.ID == typeHold || t.Type.ID == typeRelease {
				return false
			}
			amount, err := wire.Amount(t.Amount, s.Currency.Code)
			if err != nil {
				unreadable = fmt.Errorf("fineract's transaction %d of %q: %w", t.ID, request.Account, err)
			}
			if t.Entry == "DEBIT" {
				amount = amount.Neg()
			}
			if t.ID <= request.After {
				balance.Minor += amount.Minor
				return false
			}
			line := ams.Line{Sequence: t.ID, At: t.Date.Time, Amount: amount}
			line.Operation, line.Reference = remarked(t.Note)
			page.Lines = append(page.Lines, line)
			return false
		}})
		if err := cmp.Or(read.Err(), unreadable); err != nil {
			return ams.NotSent[ams.Statement](err)
		}
		slices.SortFunc(page.Lines, func(a, b ams.Line) int { return cmp.Compare(a.Sequence, b.Sequence) })
		if page.More = len(page.Lines) > request.Limit; page.More {
			page.Lines = page.Lines[:request.Limit]
		}
		for i := range page.Lines {
			balance.Minor += page.Lines[i].Amount.Minor
			page.Lines[i].Balance = balance
		}
		return ams.Done(page)
	})
}
