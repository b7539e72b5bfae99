package fineract

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"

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
	typeRelease    = 21
)

// routing marks the transactions of transfers.
const routing = "INTEROPERATION"

// savings is an account in the savings API.
type savings struct {
	ID         int64       `json:"id"`
	ExternalID string      `json:"externalId"`
	OnHold     json.Number `json:"savingsAmountOnHold"`
	Currency   struct {
		Code      string `json:"code"`
		Places    *int   `json:"decimalPlaces"`
		Multiples int64  `json:"inMultiplesOf"`
	} `json:"currency"`
	SubStatus struct {
		Block      bool `json:"block"`
		BlockDebit bool `json:"blockDebit"`
	} `json:"subStatus"`
	Summary struct {
		Balance json.Number `json:"accountBalance"`
	} `json:"summary"`
	Timeline struct {
		Activated day `json:"activatedOnDate"`
	} `json:"timeline"`
	Lockin     int         `json:"lockinPeriodFrequency"`
	LockinUnit enumeration `json:"lockinPeriodFrequencyType"`
	Overdraft  bool        `json:"allowOverdraft"`
	QuotesFee  bool        `json:"withdrawalFeeForTransfers"`
}

type savingsPage struct {
	Items []savings `json:"pageItems"`
}

type transaction struct {
	ID   int64 `json:"id"`
	Type struct {
		ID int `json:"id"`
	} `json:"transactionType"`
	Amount    json.Number `json:"amount"`
	Entry     string      `json:"entryType"`
	Note      string      `json:"note"`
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
	debit, credit money.Amount
}

// savings finds an account in the savings API.
func (c *core) savings(ctx context.Context, id ams.Account) ams.Outcome[savings] {
	return then(ask[savingsPage](ctx, c, "/savingsaccounts?externalId="+url.QueryEscape(string(id))), func(p savingsPage) ams.Outcome[savings] {
		for _, item := range p.Items {
			if item.ExternalID == string(id) && id != "" {
				return ams.Done(item)
			}
		}
		return ams.Rejected[savings](ams.CodeAccountNotFound, "there is no savings account with the external id %q", id)
	})
}

// rows reads what is in the books about a transfer. Interoperation has no such question, so the savings API is asked.
func (c *core) rows(ctx context.Context, id ams.Account, code string) ams.Outcome[rows] {
	return then(c.savings(ctx, id), func(s savings) ams.Outcome[rows] {
		return then(c.transactions(ctx, s, func(t transaction) bool { return t.Payment.Routing == routing && t.Payment.Receipt == code }), s.rows)
	})
}

// transactions reads those transactions of an account that stand and are wanted.
func (c *core) transactions(ctx context.Context, s savings, wanted func(transaction) bool) ams.Outcome[[]transaction] {
	return history(ctx, c, fmt.Sprintf("/savingsaccounts/%d?associations=transactions", s.ID), func(t transaction) bool {
		return !t.Reversed && wanted(t)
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
	if m.Operation == ams.OperationHold || m.Operation == ams.OperationRelease {
		return c.traceHold(ctx, m)
	}
	all := steps(m)
	last := all[len(all)-1]
	outcome := then(c.rows(ctx, m.Account, last.code), func(found rows) ams.Outcome[bool] {
		switch {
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
