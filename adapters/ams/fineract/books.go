package fineract

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/adapters/ams/wire"
	"github.com/payhub/payhub/flows/contract/money"
)

// The ids of the types of savings transactions.
const (
	typeDeposit    = 1
	typeWithdrawal = 2
	typeHold       = 20
)

// routing marks the transactions of transfers.
const routing = "INTEROPERATION"

// savings is an account in the savings API.
type savings struct {
	ID         int64       `json:"id"`
	ExternalID string      `json:"externalId"`
	OnHold     json.Number `json:"savingsAmountOnHold"`
	Currency   struct {
		Code string `json:"code"`
	} `json:"currency"`
}

type transaction struct {
	ID   int64 `json:"id"`
	Type struct {
		ID int `json:"id"`
	} `json:"transactionType"`
	Amount    json.Number `json:"amount"`
	Date      day         `json:"date"`
	Reversed  bool        `json:"reversed"`
	ReleaseID int64       `json:"releaseTransactionId"`
	Payment   struct {
		Routing string `json:"routingCode"`
		Receipt string `json:"receiptNumber"`
	} `json:"paymentDetailData"`
}

// rows are what an account's transactions say about a transfer code; an amount of zero is what is not there.
type rows struct {
	hold, debit, credit money.Amount
	released            bool
}

// rows reads what is in the books about a transfer. Interoperation has no such question, so the savings API is asked.
func (c *core) rows(ctx context.Context, id ams.Account, code string) ams.Outcome[rows] {
	type page struct {
		Items []savings `json:"pageItems"`
	}
	return then(ask[page](ctx, c, "/savingsaccounts?externalId="+url.QueryEscape(string(id))), func(p page) ams.Outcome[rows] {
		for _, item := range p.Items {
			if item.ExternalID == string(id) {
				return then(c.transfers(ctx, item, func(t transaction) bool { return t.Payment.Receipt == code }), item.rows)
			}
		}
		return ams.Rejected[rows](ams.CodeAccountNotFound, "there is no savings account with the external id %q", id)
	})
}

// transfers reads those transactions of an account's transfers that stand and are wanted.
func (c *core) transfers(ctx context.Context, s savings, wanted func(transaction) bool) ams.Outcome[[]transaction] {
	return history(ctx, c, fmt.Sprintf("/savingsaccounts/%d?associations=transactions", s.ID), func(t transaction) bool {
		return t.Payment.Routing == routing && !t.Reversed && wanted(t)
	})
}

func (s savings) rows(transfer []transaction) ams.Outcome[rows] {
	var found rows
	for _, t := range transfer {
		amount, err := wire.Amount(t.Amount, s.Currency.Code)
		if err != nil {
			return ams.NotSent[rows](fmt.Errorf("fineract's transaction %d: %w", t.ID, err))
		}
		switch t.Type.ID {
		case typeHold:
			found.hold, found.released = amount, t.ReleaseID != 0
		case typeWithdrawal:
			found.debit = amount
		case typeDeposit:
			found.credit = amount
		}
	}
	return ams.Done(found)
}

// Trace looks for the effect of a move in the transactions of its account.
func (c *core) Trace(ctx context.Context, m guard.Move) ams.Outcome[bool] {
	if number, is := m.Account.Loan(); is {
		return c.traceLoan(ctx, number, m)
	}
	all := steps(m)
	last := all[len(all)-1]
	outcome := then(c.rows(ctx, m.Account, last.code), func(found rows) ams.Outcome[bool] {
		switch {
		case last.action == actionPrepare:
			return ams.Done(found.hold.Minor > 0)
		case last.action == actionRelease:
			return ams.Done(found.hold.Minor > 0 && found.released && found.debit.Minor == 0)
		case last.role == rolePayer:
			return ams.Done(found.debit.Minor > 0)
		default:
			return ams.Done(found.credit.Minor > 0)
		}
	})
	if no, refused := outcome.Rejection(); refused && no.Code == ams.CodeAccountNotFound {
		return ams.Done(false) // nothing happens on an account that is not there
	}
	return outcome
}

// pageSize is how many accounts are listed at a time.
const pageSize = 200

// HeldBefore lists the holds of transfers, account by account. It reads every account of the tenant, so it is for once in a while;
// Fineract keeps the day of a hold only.
func (c *core) HeldBefore(ctx context.Context, before time.Time, limit int) ams.Outcome[[]ams.HeldAmount] {
	type page struct {
		Total int       `json:"totalFilteredRecords"`
		Items []savings `json:"pageItems"`
	}
	var found []ams.HeldAmount
	for offset := 0; ; offset += pageSize {
		listed := ask[page](ctx, c, fmt.Sprintf("/savingsaccounts?offset=%d&limit=%d", offset, pageSize))
		p, ok := listed.Value()
		if !ok {
			return then(listed, func(page) ams.Outcome[[]ams.HeldAmount] { return ams.Done(found) })
		}
		for _, item := range p.Items {
			if held, err := wire.Amount(item.OnHold, item.Currency.Code); item.OnHold != "" && err == nil && held.Minor == 0 {
				continue
			}
			read := c.transfers(ctx, item, func(t transaction) bool { return t.Type.ID == typeHold && t.ReleaseID == 0 && t.Date.Before(before) })
			open, ok := read.Value()
			if !ok {
				return then(read, func([]transaction) ams.Outcome[[]ams.HeldAmount] { return ams.Done(found) })
			}
			if found = append(found, item.holds(open)...); len(found) >= limit {
				return ams.Done(found[:limit])
			}
		}
		if len(p.Items) < pageSize {
			return ams.Done(found)
		}
	}
}

func (s savings) holds(open []transaction) (found []ams.HeldAmount) {
	for _, t := range open {
		if amount, err := wire.Amount(t.Amount, s.Currency.Code); err == nil {
			found = append(found, ams.HeldAmount{Reference: ams.Reference(t.Payment.Receipt), Account: ams.Account(s.ExternalID), Amount: amount, Placed: t.Date.Time})
		}
	}
	return found
}
