package fineract

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/wire"
)

// The actions on loans, as Fineract's permissions name them.
const (
	actionRepay    = "REPAYMENT"
	actionAdjust   = "ADJUST"
	actionDisburse = "DISBURSE"
	actionUndo     = "DISBURSALUNDO"
)

// loan is a loan in the loans API.
type loan struct {
	ID     int64  `json:"id"`
	Number string `json:"accountNo"`
	Client string `json:"clientName"`
	Status struct {
		Active   bool `json:"active"`
		Approved bool `json:"waitingForDisbursal"`
	} `json:"status"`
	Currency struct {
		Code money.Currency `json:"code"`
	} `json:"currency"`
}

func (l loan) party(name string) ams.Party {
	p := ams.Party{Account: ams.LoanAccount(l.Number), Name: name, Currency: l.Currency.Code, Standing: ams.StandingClosed}
	if l.Status.Active {
		p.Standing = ams.StandingOpen
	}
	return p
}

func (l loan) transactions() string { return fmt.Sprintf("/loans/%d/transactions", l.ID) }

// loanTransaction is a transaction of a loan; its ID is zero where there is none.
type loanTransaction struct {
	ID       int64       `json:"id"`
	Type     enumeration `json:"type"`
	External string      `json:"externalId"`
	Amount   json.Number `json:"amount"`
	// Net is the loan's net amount.
	Net  json.Number `json:"netDisbursalAmount"`
	Date [3]int      `json:"date"`
	// An adjustment sets both of these, and the undoing of a disbursement only the date.
	Adjusted   bool `json:"manuallyReversed"`
	ReversedOn day  `json:"reversedOnDate"`
	// ReversalID is set only by a reversal that takes money back.
	ReversalID string `json:"reversalExternalId"`
	Currency   struct {
		Code string `json:"code"`
	} `json:"currency"`
}

func (t loanTransaction) reversed() bool { return t.Adjusted || !t.ReversedOn.IsZero() }

// shows reports whether the transaction proves a move.
func (t loanTransaction) shows(m guard.Move) bool {
	if takesBack(m) {
		return t.ReversalID == reversalID(m.Reference)
	}
	switch m.Operation {
	case ams.OperationRelease, ams.OperationReverse:
		return t.reversed()
	case ams.OperationBook:
		return t.ID != 0 && !t.reversed()
	}
	return t.ID != 0
}

func notOfALoan[T any](id ams.Account) ams.Outcome[T] {
	return ams.Rejected[T](ams.CodeUnsupported, "account %q is a loan: it accepts only repayments", id)
}

// loan finds a loan by its account number.
func (c *core) loan(ctx context.Context, number string) ams.Outcome[loan] {
	type page struct {
		Items []loan `json:"pageItems"`
	}
	return cached(ctx, ams.LoanAccount(number), func() ams.Outcome[loan] {
		return then(ask[page](ctx, c, "/loans?limit=1&accountNo="+url.QueryEscape(number)), func(p page) ams.Outcome[loan] {
			if len(p.Items) == 0 || p.Items[0].Number != number { // a blank number lists all
				return ams.Rejected[loan](ams.CodeAccountNotFound, "there is no loan with the account number %q", number)
			}
			return ams.Done(p.Items[0])
		})
	})
}

// borrower is whose a loan is.
func (c *core) borrower(ctx context.Context, number string) ams.Outcome[ams.Party] {
	found := c.loan(ctx, number)
	if missing(found) {
		return ams.Rejected[ams.Party](ams.CodePartyNotFound, "no loan has this account number")
	}
	return then(found, func(l loan) ams.Outcome[ams.Party] {
		party := l.party(l.Client)
		if l.Status.Approved && c.options.Disburses {
			party.Standing = ams.StandingOpen
		}
		return then(c.loanAttributes(ctx, l), func(details *ams.PartyDetails) ams.Outcome[ams.Party] {
			party.Details = details
			return ams.Done(party)
		})
	})
}

// missing tells whether Fineract has said that what was asked for is not there.
func missing[T any](read ams.Outcome[T]) bool {
	no, refused := read.Rejection()
	return refused && no.Code == ams.CodeAccountNotFound
}

// externalID names the repayment or the disbursement that a move makes, books or undoes.
func externalID(m guard.Move) string { return transferCode(cmp.Or(m.Hold, m.Target, m.Reference)) }

// loanTransaction reads the transaction with an external id. It is never Rejected: a read that is refused says nothing about money.
func (c *core) loanTransaction(ctx context.Context, l loan, id string) ams.Outcome[loanTransaction] {
	if strings.Contains(id, "/") { // An entry of a transfer has such an id, which Fineract's web server rejects in a path.
		return c.listedTransaction(ctx, l, id)
	}
	found := ask[loanTransaction](ctx, c, l.transactions()+"/external-id/"+url.PathEscape(id))
	switch {
	case missing(found):
		return ams.Done(loanTransaction{})
	case found.Kind() != ams.KindDone:
		return ams.NotSent[loanTransaction](found.Err())
	}
	return found
}

// listedTransaction is loanTransaction by the loan's list, which omits what was undone with a disbursement.
func (c *core) listedTransaction(ctx context.Context, l loan, id string) ams.Outcome[loanTransaction] {
	read := c.loanDetails(ctx, l)
	details, ok := read.Value()
	if !ok && !missing(read) {
		return ams.NotSent[loanTransaction](read.Err())
	}
	for _, t := range details.Transactions {
		if t.External == id {
			return ams.Done(t)
		}
	}
	return ams.Done(loanTransaction{})
}

// transactionOf reads the transaction that a move makes, books or undoes. An undo that has reversed a repayment is Unknown in every
// attempt and query, so only an operator can settle it.
func (c *core) transactionOf(ctx context.Context, l loan, m guard.Move) ams.Outcome[loanTransaction] {
	return then(c.loanTransaction(ctx, l, externalID(m)), func(t loanTransaction) ams.Outcome[loanTransaction] {
		undoes := m.Operation == ams.OperationRelease || m.Operation == ams.OperationReverse
		if undoes && t.Type.ID == typeDisbursement && t.reversed() {
			if err := c.checkUndo(ctx, l, t.ID); err != nil {
				return ams.Unknown[loanTransaction](err)
			}
		}
		return ams.Done(t)
	})
}

// traceLoan is Trace for a loan.
func (c *core) traceLoan(ctx context.Context, number string, m guard.Move) ams.Outcome[bool] {
	return then(c.loan(ctx, number), func(l loan) ams.Outcome[bool] {
		return then(c.transactionOf(ctx, l, m), func(t loanTransaction) ams.Outcome[bool] { return ams.Done(t.shows(m)) })
	})
}

// moveLoan is Do for a loan.
func (c *core) moveLoan(ctx context.Context, number string, m guard.Move) ams.Outcome[time.Time] {
	repays := m.Operation == ams.OperationCredit || m.TargetOperation == ams.OperationCredit
	if !repays && !m.Admitted { // Only a payment with legs knows when a disbursement may be undone.
		return notOfALoan[time.Time](m.Account)
	}
	found := c.loan(ctx, number)
	if found.Kind() != ams.KindDone && !missing(found) {
		return ams.NotSent[time.Time](found.Err())
	}
	return then(found, func(l loan) ams.Outcome[time.Time] {
		if l.Currency.Code != m.Amount.Currency { // the command names none, and would be taken
			return wrongCurrency[time.Time](m.Account, string(l.Currency.Code), m.Amount)
		}
		return c.locked(ctx, []ams.Account{m.Account}, func() ams.Outcome[time.Time] {
			switch {
			case !repays:
				return c.moveDisbursement(ctx, l, m)
			case m.Operation == ams.OperationReverse:
				return c.undoRepayment(ctx, l, m)
			}
			return then(c.repayable(ctx, l, m.Account, externalID(m)), func(quoted) ams.Outcome[time.Time] { return c.repay(ctx, l, m) })
		})
	})
}

// repayable rejects a loan that was not active at the first attempt. Fineract accepts repayments of closed and overpaid loans.
func (c *core) repayable(ctx context.Context, l loan, account ams.Account, id string) ams.Outcome[quoted] {
	return c.decide(ctx, "active:"+id, func() ams.Outcome[quoted] {
		if !l.Status.Active {
			return ams.Rejected[quoted](ams.CodeAccountClosed, "account %q is not active", account)
		}
		return ams.Done(quoted{})
	})
}

// repay makes a repayment on the day on which the borrower paid, or else on the business date. Fineract stores the rejection of a later
// date under the key, so the business date is read afresh. The external id prevents a second repayment under another key.
func (c *core) repay(ctx context.Context, l loan, m guard.Move) ams.Outcome[time.Time] {
	today, err := c.refreshBusinessDate(ctx, loanTemplate(l.ID))
	if err != nil {
		return ams.NotSent[time.Time](err)
	}
	send := func(day time.Time, key string) ams.Outcome[time.Time] {
		body := withProviderReceipt(loanBody(m, day, json.Number(m.Amount.Decimal())), m)
		c.addPaymentDetails(ctx, body, m)
		return c.loanCommand(ctx, l, step{action: actionRepay, role: key, move: m}, l.transactions()+"?command=repayment", body)
	}
	if paid, known := c.dayPaid(ctx); known && paid.Before(today) {
		// A closed period, a holiday, a later disbursement and a later transaction each have their own code.
		if outcome := send(paid, "backdated"); outcome.Kind() != ams.KindRejected {
			return outcome
		}
	}
	outcome := send(today, "")
	if !m.Admitted || !onNonWorkingDay(outcome.Err()) {
		return outcome
	}
	// Fineract replays that rejection for ever, so each further day has a key of its own.
	if outcome = send(today, today.Format(time.DateOnly)); onNonWorkingDay(outcome.Err()) {
		return ams.NotSent[time.Time](ams.ErrNonWorkingDay)
	}
	return outcome
}

// dayPaid returns the day on which the borrower paid, if repayments are backdated.
func (c *core) dayPaid(ctx context.Context) (day time.Time, known bool) {
	op, _ := admitted.From(ctx)
	return c.dayOf(op.PaidAt), c.options.Backdates && !op.PaidAt.IsZero()
}

// onNonWorkingDay reports whether an error is the rejection of a repayment for its date alone.
func onNonWorkingDay(err error) bool {
	no, _ := errors.AsType[ams.Rejection](err)
	code := ams.SystemCode(no.Reason)
	return code == codeRepaymentDate+"holiday" || code == codeRepaymentDate+"non.working.day"
}

// addPaymentDetails gives a repayment or a disbursement its external id and its payment type.
func (c *core) addPaymentDetails(ctx context.Context, body map[string]any, m guard.Move) {
	body["externalId"] = externalID(m)
	if paymentType := cmp.Or(c.route(ctx, m, m.Account).PaymentType, c.options.PaymentTypes[Default]); paymentType != 0 {
		body["paymentTypeId"] = paymentType
	}
}

func loanBody(m guard.Move, day time.Time, amount json.Number) map[string]any {
	return map[string]any{
		"locale": "en", "dateFormat": "yyyy-MM-dd", "transactionDate": day.Format(time.DateOnly), "transactionAmount": amount, "note": remark(m),
	}
}

// loanCommand sends a command and lets the books say what came of it: success is also the answer to what waits for an approval, and a
// refusal also the answer to what was done before.
func (c *core) loanCommand(ctx context.Context, l loan, s step, path string, body any) ams.Outcome[time.Time] {
	return then(c.command(ctx, s, path, body), func(reply wire.Reply) ams.Outcome[time.Time] {
		told := fmt.Errorf("fineract returned %d to %s: %s", reply.Status, s.action, reason(reply))
		books := c.transactionOf(ctx, l, s.move)
		r, read := books.Value()
		no, refused := refusal(reply)
		switch {
		case !read:
			return ams.Unknown[time.Time](errors.Join(told, books.Err()))
		case r.shows(s.move) && (s.action == actionDisburse || s.action == actionUndo): // Its amount is the principal.
			return ams.Done(time.Time{})
		case r.shows(s.move):
			there, err := wire.Amount(r.Amount, string(l.Currency.Code))
			if err != nil || there != s.move.Amount { // money has moved under this id: that is no refusal
				return ams.Unknown[time.Time](fmt.Errorf("%w, and its repayment %d is of %s, not of %s", told, r.ID, r.Amount, s.move.Amount))
			}
			return ams.Done(time.Time{})
		case refused:
			return ams.Rejected[time.Time](no.Code, "%s", no.Reason)
		case reply.Status == http.StatusUnauthorized || forbidden(reply):
			return ams.NotSent[time.Time](fmt.Errorf("%w (the user needs the permission %s_LOAN)", told, s.action))
		}
		return ams.Unknown[time.Time](fmt.Errorf("%w, and its books do not show it (is %s_LOAN under maker-checker?)", told, s.action))
	})
}
