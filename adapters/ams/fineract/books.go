package fineract

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/wire"
)

// The ids of the types of savings transactions.
const (
	typeDeposit    = 1
	typeWithdrawal = 2
	typeFee        = 4
	typeHold       = 20
	typeRelease    = 21
)

// routing marks the transactions of transfers.
const routing = "INTEROPERATION"

// savings is an account in the savings API.
type savings struct {
	ID         int64       `json:"id"`
	ExternalID string      `json:"externalId"`
	ClientID   int64       `json:"clientId"`
	Client     string      `json:"clientName"`
	GroupID    int64       `json:"groupId"`
	OnHold     json.Number `json:"savingsAmountOnHold"`
	// Guarantees are the funds that secure loans.
	Guarantees json.Number `json:"onHoldFunds"`
	Status     struct {
		Active bool `json:"active"`
	} `json:"status"`
	Currency  storedCurrency `json:"currency"`
	SubStatus struct {
		Block       bool `json:"block"`
		BlockDebit  bool `json:"blockDebit"`
		BlockCredit bool `json:"blockCredit"`
	} `json:"subStatus"`
	Summary struct {
		Balance json.Number `json:"accountBalance"`
		Charged json.Number `json:"totalWithdrawalFees"`
	} `json:"summary"`
	Timeline struct {
		Activated day `json:"activatedOnDate"`
	} `json:"timeline"`
	Lockin         int         `json:"lockinPeriodFrequency"`
	LockinUnit     enumeration `json:"lockinPeriodFrequencyType"`
	Overdraft      bool        `json:"allowOverdraft"`
	OverdraftLimit json.Number `json:"overdraftLimit"`
	Minimum        json.Number `json:"minRequiredBalance"`
	EnforceMinimum bool        `json:"enforceMinRequiredBalance"`
	Charges        []charge    `json:"charges"`
	Type           struct {
		ID   int    `json:"id"`
		Code string `json:"code"`
	} `json:"depositType"`
}

// storedCurrency is a currency with the precision that a product stores.
type storedCurrency struct {
	Code      string `json:"code"`
	Places    *int   `json:"decimalPlaces"`
	Multiples int64  `json:"inMultiplesOf"`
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
	Submitted day         `json:"submittedOnDate"`
	Reversed  bool        `json:"reversed"`
	Reversal  bool        `json:"isReversal"`
	Reason    string      `json:"reasonForBlock"` // of a hold by the savings API
	ReleaseID int64       `json:"releaseTransactionId"`
	Payment   struct {
		Type    paymentType `json:"paymentType"`
		Routing string      `json:"routingCode"`
		Receipt string      `json:"receiptNumber"`
	} `json:"paymentDetailData"`
	// unsearchable is true at a Fineract that has neither the search nor the query of transactions.
	unsearchable bool
}

// of reports whether a transaction was made by a transfer.
func (t transaction) of(code string) bool {
	return t.Payment.Routing == routing && t.Payment.Receipt == code
}

// rows are what an account's transactions say about a transfer code; an amount of zero is what is not there.
type rows struct {
	debit, credit money.Amount
}

// savings reads an account with its charges. Unlike that of the interoperation API, this read does not load the account's transactions.
func (c *core) savings(ctx context.Context, id ams.Account) ams.Outcome[savings] {
	_, isLedger := ledgerID(id)
	switch _, isLoan := id.Loan(); {
	case id == "":
		return ams.Rejected[savings](ams.CodeAccountNotFound, "no account is named")
	case isLoan:
		return notOfALoan[savings](id)
	case isLedger:
		return ams.Rejected[savings](ams.CodeUnsupported, "account %q is in the general ledger", id)
	}
	const withCharges = "?associations=charges"
	return cached(ctx, id, func() ams.Outcome[savings] {
		if number, is := numbered(id, idPrefix); is {
			return ask[savings](ctx, c, savingsPath(number)+withCharges)
		}
		if pathSegment.MatchString(string(id)) {
			read := ask[savings](ctx, c, "/savingsaccounts/external-id/"+url.PathEscape(string(id))+withCharges)
			if s, done := read.Value(); done && s.ExternalID == string(id) || !done && !errors.Is(read.Err(), errNoRoute) {
				return read
			}
		}
		// An older Fineract has only the list.
		read := ask[savingsPage](ctx, c, "/savingsaccounts?externalId="+url.QueryEscape(string(id)))
		return then(read, func(p savingsPage) ams.Outcome[savings] {
			for _, item := range p.Items {
				if item.ExternalID == string(id) {
					return ask[savings](ctx, c, savingsPath(item.ID)+withCharges)
				}
			}
			return ams.Rejected[savings](ams.CodeAccountNotFound, "there is no savings account with the external id %q", id)
		})
	})
}

// pathSegment matches the external ids that Fineract's web server lets through in a path.
var pathSegment = regexp.MustCompile(`^\w[\w.@+:~-]*$`)

// errEnough ends eachAccount without an error.
var errEnough = errors.New("enough accounts")

// eachAccount visits the savings accounts in an order. Without one, an account that changes meanwhile can move to a page that was read.
func (c *core) eachAccount(ctx context.Context, order string, visit func(savings) error) error {
	for offset := 0; ; offset += pageSize {
		path := fmt.Sprintf("/savingsaccounts?offset=%d&limit=%d&orderBy=%s", offset, pageSize, url.QueryEscape(order))
		listed := ask[savingsPage](ctx, c, path)
		page, ok := listed.Value()
		if !ok {
			return listed.Err()
		}
		for _, account := range page.Items {
			if err := visit(account); errors.Is(err, errEnough) {
				return nil
			} else if err != nil {
				return err
			}
		}
		if len(page.Items) < pageSize {
			return nil
		}
	}
}

// byAccountID is the order in which no account moves.
const byAccountID = "sa.id"

// addressable reports whether payhub can have posted to an account.
func (c *core) addressable(s savings) bool {
	return s.ExternalID != "" || len(c.options.PaymentTypes) > 0
}

// pageSize is how many accounts or audit entries are listed at a time.
const pageSize = 200

// rows reads what is in the books about a transfer of an amount, or of any if that is zero, from a day on. Interoperation has no such
// query.
func (c *core) rows(ctx context.Context, id ams.Account, code string, amount money.Amount, from time.Time) ams.Outcome[rows] {
	return then(c.savings(ctx, id), func(s savings) ams.Outcome[rows] {
		own := func(t transaction) bool { return !t.Reversed && t.of(code) }
		read := c.history(ctx, s, search{types: []int{typeDeposit, typeWithdrawal}, amount: amount, from: from, keep: own, last: own})
		return then(read, s.rows)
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
	outcome := c.trace(ctx, m)
	if missing(outcome) {
		return ams.Done(false) // nothing happens on an account that is not there
	}
	return outcome
}

func (c *core) trace(ctx context.Context, m guard.Move) ams.Outcome[bool] {
	if m.Operation == ams.OperationTransfer {
		return c.traceAll(ctx, m)
	}
	if number, is := m.Account.Loan(); is {
		return c.traceLoan(ctx, number, m)
	}
	if _, is := ledgerID(m.Account); is {
		return c.traceLedger(ctx, m)
	}
	switch r := c.route(ctx, m, m.Account); {
	case m.Operation != ams.OperationHold && m.Operation != ams.OperationRelease:
		return c.traceTransfer(ctx, m, r)
	case r.PaymentType != 0:
		return c.traceSavingsHold(ctx, m, r)
	}
	return c.traceHold(ctx, m)
}

// traceTransfer is Trace for a booking, credit or reversal.
func (c *core) traceTransfer(ctx context.Context, m guard.Move, r route) ams.Outcome[bool] {
	all := steps(m)
	last := all[len(all)-1]
	if m.TargetOperation == ams.OperationCredit {
		switch note, err := c.options.Notes.Read(ctx, feeNote(last.code)); {
		case err != nil:
			return ams.NotSent[bool](err)
		case string(note) == bySavingsAPI || r.PaymentType != 0:
			return then(c.deposit(ctx, m), func(d posted) ams.Outcome[bool] { return ams.Done(d.Reversed) })
		}
	}
	return then(c.rows(ctx, m.Account, last.code, m.Amount, r.earliest()), func(found rows) ams.Outcome[bool] {
		// An older Fineract cannot search by amount, and a restore may have lost the first request.
		if o, _ := admitted.From(ctx); o.Restored && found != (rows{}) && found.debit != m.Amount && found.credit != m.Amount {
			return ams.NotSent[bool](fmt.Errorf("%w: fineract has %s for another amount than %s", amscall.ErrOtherEffect, m.Reference, m.Amount))
		}
		if last.role == rolePayer {
			return ams.Done(found.debit.Minor > 0)
		}
		if found.credit.Minor > 0 && m.Operation == ams.OperationReverse { // it has begun, so it is finished here
			if err := c.returnCharges(ctx, m); err != nil {
				return ams.NotSent[bool](err)
			}
		}
		return ams.Done(found.credit.Minor > 0)
	})
}
