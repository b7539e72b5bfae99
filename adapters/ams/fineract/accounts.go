package fineract

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/wire"
)

// idPrefix, followed by Fineract's id, names a savings account that has no external id. Only the savings API can post to it.
const idPrefix = "savings-id:"

// numbered returns the id in the name of an account, if the name is a prefix and an id.
func numbered(account ams.Account, prefix string) (int64, bool) {
	text, found := strings.CutPrefix(string(account), prefix)
	id, err := strconv.ParseInt(text, 10, 64)
	return id, found && err == nil && id > 0 && text == strconv.FormatInt(id, 10)
}

func byID(id int64) ams.Account { return ams.Account(idPrefix + strconv.FormatInt(id, 10)) }

func (s savings) name() ams.Account { return cmp.Or(ams.Account(s.ExternalID), byID(s.ID)) }

// party has the standing of an account for a direction. With no direction, an account that is blocked one way is open.
func (s savings) party(direction ams.Direction) ams.Outcome[ams.Party] {
	if s.GroupID != 0 && s.ClientID == 0 {
		return ofAGroup[ams.Party](s.name())
	}
	p := ams.Party{Account: s.name(), Name: s.Client, Currency: money.Currency(s.Currency.Code), Standing: ams.StandingOpen}
	switch {
	case !s.Status.Active:
		p.Standing = ams.StandingClosed
	case s.SubStatus.Block,
		s.SubStatus.BlockDebit && direction == ams.DirectionDebit,
		s.SubStatus.BlockCredit && direction == ams.DirectionCredit:
		p.Standing = ams.StandingFrozen
	}
	return ams.Done(p)
}

// ofAGroup rejects an account that Fineract's list of accounts omits, so that its holds and postings could not be audited.
func ofAGroup[T any](id ams.Account) ams.Outcome[T] {
	return ams.Rejected[T](ams.CodeUnsupported, "%s",
		ams.WithSystemCode(fmt.Sprintf("account %q belongs to a group", id), "accountType.group"))
}

// LookupParty finds the account of an identifier and the name of its client.
func (c *core) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	planned := c.plannedRoute(ctx)
	keepRoute(ctx, planned) // a credit to a party that is not found may go to a suspense account
	if id.Type == "ACCOUNT_ID" && id.SubID == "LOAN" {
		return c.borrower(ctx, id.Identifier)
	}
	if number, is := ams.Account(id.Identifier).Loan(); is && id.Type == "ACCOUNT_ID" && id.SubID == "" {
		return c.borrower(ctx, number)
	}
	found := c.registered(ctx, id)
	if no, _ := found.Rejection(); no.Code == ams.CodePartyNotFound && id.Type == "ACCOUNT_ID" && id.SubID == "" && planned.PaymentType != 0 {
		found = c.numberedAccount(ctx, id.Identifier)
	}
	return then(found, func(account ams.Account) ams.Outcome[ams.Party] {
		return then(c.savings(ctx, account), func(s savings) ams.Outcome[ams.Party] { return s.party("") })
	})
}

// registered finds the account of an identifier of the interoperation API.
func (c *core) registered(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Account] {
	path := "/interoperation/parties/" + url.PathEscape(id.Type) + "/" + url.PathEscape(id.Identifier)
	if id.SubID != "" {
		path += "/" + url.PathEscape(id.SubID)
	}
	type party struct {
		Account ams.Account `json:"accountId"`
	}
	found := ask[party](ctx, c, path)
	no, _ := found.Rejection()
	if no.Code == ams.CodeInvalidRequest || found.Kind() != ams.KindDone && !slices.Contains(identifierTypes, id.Type) {
		return ams.Rejected[ams.Account](ams.CodePartyNotFound, "fineract has no identifier of the type %q: %s", id.Type, found.Err())
	}
	return then(found, func(p party) ams.Outcome[ams.Account] { return ams.Done(p.Account) })
}

// identifierTypes are those that Fineract has. For any other its route is not found, which would look like an outage.
var identifierTypes = []string{"MSISDN", "EMAIL", "PERSONAL_ID", "BUSINESS", "DEVICE", "ACCOUNT_ID", "IBAN", "ALIAS", "BBAN"}

// numberedAccount finds a savings account by its account number.
func (c *core) numberedAccount(ctx context.Context, number string) ams.Outcome[ams.Account] {
	type match struct {
		ID       int64       `json:"entityId"`
		Number   string      `json:"entityAccountNo"`
		External ams.Account `json:"entityExternalId"`
	}
	notFound := ams.Rejected[ams.Account](ams.CodePartyNotFound, "no savings account has this identifier or account number")
	if !accountNumber.MatchString(number) { // the search takes % and _ for wildcards
		return notFound
	}
	read := ask[[]match](ctx, c, "/search?resource=savings&exactMatch=true&query="+url.QueryEscape(number))
	return then(read, func(all []match) ams.Outcome[ams.Account] {
		for _, m := range all {
			if m.Number == number {
				return ams.Done(cmp.Or(m.External, byID(m.ID)))
			}
		}
		return notFound
	})
}

var accountNumber = regexp.MustCompile(`^[\pL\pN][\pL\pN ./-]*$`)

// Party is an account without its client's name.
func (c *core) Party(ctx context.Context, id ams.Account) ams.Outcome[ams.Party] {
	return c.PartyFor(ctx, ams.ValidateRequest{Account: id})
}

// PartyFor implements guard.Validator.
func (c *core) PartyFor(ctx context.Context, request ams.ValidateRequest) ams.Outcome[ams.Party] {
	id, planned := request.Account, c.plannedRoute(ctx)
	keepRoute(ctx, planned)
	if number, is := id.Loan(); is {
		return then(c.loan(ctx, number), func(l loan) ams.Outcome[ams.Party] { return c.loanParty(ctx, l, request) })
	}
	if _, is := ledgerID(id); is {
		return then(c.ledgerAccount(ctx, id, planned), func(glAccount) ams.Outcome[ams.Party] {
			return ams.Done(ams.Party{Account: id, Currency: request.Amount.Currency, Standing: ams.StandingOpen})
		})
	}
	if _, is := numbered(id, idPrefix); is && planned.PaymentType == 0 {
		return withoutExternalID[ams.Party](id)
	}
	return then(c.savings(ctx, id), func(s savings) ams.Outcome[ams.Party] {
		s.Client = ""
		return s.party(request.Direction)
	})
}

func withoutExternalID[T any](id ams.Account) ams.Outcome[T] {
	return ams.Rejected[T](ams.CodeUnsupported,
		"account %q has no external id, so it needs a payment with legs and accountSystem.paymentTypes", id)
}

// Balance counts as held whatever cannot be withdrawn, a minimum balance included. An overdraft counts as available.
func (c *core) Balance(ctx context.Context, id ams.Account) ams.Outcome[ams.Balance] {
	if number, is := id.Loan(); is && c.options.Disburses {
		return then(c.loan(ctx, number), func(l loan) ams.Outcome[ams.Balance] { return c.loanBalance(ctx, l) })
	}
	return then(c.savings(ctx, id), func(s savings) ams.Outcome[ams.Balance] {
		ledger, err := s.amount(s.Summary.Balance)
		available, err2 := s.withdrawable()
		if err := cmp.Or(err, err2); err != nil {
			return ams.NotSent[ams.Balance](fmt.Errorf("fineract's balance of %q: %w", id, err))
		}
		held := money.Amount{Minor: ledger.Minor - available.Minor, Currency: ledger.Currency}
		return ams.Done(ams.Balance{Account: id, Ledger: ledger, Held: held, Available: available})
	})
}

// amount reads a number in the account's currency; an absent one is zero.
func (s savings) amount(n json.Number) (money.Amount, error) {
	return wire.Amount(cmp.Or(n, "0"), s.Currency.Code)
}

// withdrawable is what Fineract lets be withdrawn or held.
func (s savings) withdrawable() (money.Amount, error) {
	available := new(big.Rat).Sub(rational(s.Summary.Balance), rational(s.OnHold))
	available.Sub(available, rational(s.Guarantees))
	if s.EnforceMinimum {
		available.Sub(available, rational(s.Minimum))
	}
	if s.Overdraft {
		available.Add(available, rational(s.OverdraftLimit))
	}
	return s.amount(json.Number(available.FloatString(6)))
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

// Statement lists an account's debits and credits. What was not moved by payhub has no reference, nor has a charge. It reads the savings
// API, because the interoperation statement fails with 500 in Fineract 1.10. The running balances there include holds, so the balance is
// summed here.
func (c *core) Statement(ctx context.Context, request ams.StatementRequest) ams.Outcome[ams.Statement] {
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
			line.Operation, line.Reference = t.origin(t.Note)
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
