package fineract

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/wire"
)

// actionReverse is the savings API's reversal of a transaction, as Fineract's permission names it.
const actionReverse = "REVERSETRANSACTION"

// posted is a transaction with the id of its account.
type posted struct {
	transaction
	account int64
}

// row is a savings transaction in the query API, which alone shows the number that links a withdrawal to its charges.
type row struct {
	ID       int64       `json:"id"`
	Link     string      `json:"ref_no"`
	Type     int         `json:"transaction_type_enum"`
	Amount   json.Number `json:"amount"`
	Reversed bool        `json:"is_reversed"`
	Reversal bool        `json:"is_reversal"`
}

// query reads the transactions that have a value in a column. It is an error if there are none.
func (c *core) query(ctx context.Context, s savings, column, value string) ams.Outcome[[]row] {
	type object = map[string]any
	reply, err := c.call(ctx, http.MethodPost, fmt.Sprintf("/savingsaccounts/%d/transactions/query", s.ID), "", object{
		"page": 0, "size": pageSize, "request": object{"baseQuery": object{
			"columnFilters": []object{{"column": column, "filters": []object{{"operator": "EQ", "values": []string{value}}}}},
			"resultColumns": []string{"id", "ref_no", "transaction_type_enum", "amount", "is_reversed", "is_reversal"},
		}},
	})
	var page struct {
		Content []row `json:"content"`
	}
	if err == nil && (reply.Status != http.StatusOK || json.Unmarshal(reply.Body, &page) != nil || len(page.Content) == 0) {
		err = fmt.Errorf("fineract returned no transaction with the %s %q: %s", column, value, reason(reply))
	}
	if err != nil {
		return ams.NotSent[[]row](err)
	}
	return ams.Done(page.Content)
}

// charges finds the charges on a booking that have not been reversed.
func (c *core) charges(ctx context.Context, booking guard.Move) ams.Outcome[[]posted] {
	return then(c.savings(ctx, booking.Account), func(s savings) ams.Outcome[[]posted] {
		var fees []posted
		if rational(s.Summary.Charged).Sign() == 0 {
			return ams.Done(fees)
		}
		return then(c.find(ctx, s, typeWithdrawal, booking), func(withdrawal posted) ams.Outcome[[]posted] {
			if withdrawal.unsearchable {
				return ams.Done(fees)
			}
			linked := then(c.query(ctx, s, "id", strconv.FormatInt(withdrawal.ID, 10)), func(own []row) ams.Outcome[[]row] {
				return c.query(ctx, s, "ref_no", own[0].Link)
			})
			return then(linked, func(rows []row) ams.Outcome[[]posted] {
				for _, r := range rows {
					if r.Type == typeFee && !r.Reversed && !r.Reversal {
						fees = append(fees, posted{transaction{ID: r.ID, Amount: r.Amount}, s.ID})
					}
				}
				return ams.Done(fees)
			})
		})
	})
}

// find finds the transaction that the target of a move has made, reversed or not.
func (c *core) find(ctx context.Context, s savings, kind int, m guard.Move) ams.Outcome[posted] {
	reference := cmp.Or(m.Target, m.Reference) // a transfer has no target
	own := func(t transaction) bool { return t.of(transferCode(reference)) }
	return then(c.history(ctx, s, search{types: []int{kind}, amount: m.Amount, keep: own, last: own}), func(found []transaction) ams.Outcome[posted] {
		if len(found) == 0 {
			return ams.NotSent[posted](fmt.Errorf("account %q has no transaction of %s", m.Account, reference))
		}
		return ams.Done(posted{found[0], s.ID})
	})
}

// Charged implements guard.Charger. The held fee is only an upper bound: Fineract rounds, waives and changes charges.
func (c *core) Charged(ctx context.Context, booking guard.Move) ams.Outcome[money.Amount] {
	call, _ := admitted.CallOf(ctx)
	charge, measured := call.Cache[chargeOf(booking.Reference)].(money.Amount)
	_, isLoan := booking.Account.Loan()
	if _, isLedger := ledgerID(booking.Account); measured || isLedger || isLoan {
		return ams.Done(charge)
	}
	return then(c.charges(ctx, booking), func(fees []posted) ams.Outcome[money.Amount] {
		sum := money.Amount{Currency: booking.Amount.Currency}
		for _, fee := range fees {
			amount, err := wire.Amount(fee.Amount, string(sum.Currency))
			if err != nil {
				return ams.NotSent[money.Amount](fmt.Errorf("fineract's transaction %d: %w", fee.ID, err))
			}
			sum.Minor += amount.Minor
		}
		return ams.Done(sum)
	})
}

// bySavingsAPI is the fee note of a reversal that is not a transfer. It is no valid quote, so that no node sends the transfer too.
const bySavingsAPI = `"by the savings API"`

// reverse leaves the account as it was before a booking or credit.
func (c *core) reverse(ctx context.Context, m guard.Move, r route) ams.Outcome[time.Time] {
	if m.TargetOperation == ams.OperationBook {
		var returned ams.Outcome[time.Time]
		if r.PaymentType != 0 {
			returned = c.postDeposit(ctx, m, r)
		} else {
			returned = c.transfer(ctx, m)
		}
		return then(returned, func(at time.Time) ams.Outcome[time.Time] {
			if err := c.returnCharges(ctx, m); err != nil {
				return ams.Unknown[time.Time](err)
			}
			return ams.Done(at)
		})
	}
	return then(c.reversesInPlace(ctx, m, r), func(inPlace bool) ams.Outcome[time.Time] {
		if !inPlace {
			return c.transfer(ctx, m)
		}
		return then(c.deposit(ctx, m), func(d posted) ams.Outcome[time.Time] {
			if d.Reversed {
				return ams.Done(time.Time{})
			}
			return c.reversePosted(ctx, step{move: m}, d)
		})
	})
}

// reversesInPlace decides once whether a credit is reversed by the savings API: if that API has made it, or if a withdrawal would be
// charged. That API ignores the limit of an overdraft, so the funds are checked here.
func (c *core) reversesInPlace(ctx context.Context, m guard.Move, r route) ams.Outcome[bool] {
	name := feeNote(transferCode(m.Reference))
	noted := func(note []byte, err error) ams.Outcome[bool] {
		if err != nil {
			return ams.NotSent[bool](err)
		}
		var q quoted
		if json.Unmarshal(note, &q) == nil && q.Code != "" {
			return ams.Rejected[bool](q.Code, "%s", q.Reason)
		}
		return ams.Done(string(note) == bySavingsAPI)
	}
	if note, err := c.options.Notes.Read(ctx, name); note != nil || err != nil {
		return noted(note, err)
	}
	fee := then(c.savings(ctx, m.Account), func(s savings) ams.Outcome[int64] { return s.sum(s.withdrawalCharges(), m.Amount) })
	return then(fee, func(fee int64) ams.Outcome[bool] {
		if fee == 0 && r.PaymentType == 0 {
			return ams.Done(false)
		}
		return then(c.Balance(ctx, m.Account), func(b ams.Balance) ams.Outcome[bool] {
			note := []byte(bySavingsAPI)
			if b.Available.Minor < m.Amount.Minor {
				note = fmt.Appendf(nil, `{"code":%q,"reason":"the credit has been spent"}`, ams.CodeInsufficientFunds)
			}
			note, _, err := c.options.Notes.Once(ctx, name, note)
			return noted(note, err)
		})
	})
}

// deposit finds the credit that a move reverses.
func (c *core) deposit(ctx context.Context, m guard.Move) ams.Outcome[posted] {
	return then(c.savings(ctx, m.Account), func(s savings) ams.Outcome[posted] { return c.find(ctx, s, typeDeposit, m) })
}

// returnCharges reverses the charges on the booking that a move reverses.
func (c *core) returnCharges(ctx context.Context, m guard.Move) error {
	booking := guard.Move{Operation: ams.OperationBook, Reference: m.Target, Target: m.Hold, Amount: m.Amount, At: m.At}
	var err error
	if !m.Admitted {
		booking, err = c.guard.Noted(ctx, m.Target)
	}
	if err != nil {
		return err
	}
	booking.Account = m.Account
	read := c.charges(ctx, booking)
	fees, _ := read.Value()
	err = read.Err()
	for _, fee := range fees {
		err = errors.Join(err, c.reversePosted(ctx, step{move: m, halfway: true}, fee).Err())
	}
	return err
}

// reversePosted reverses one transaction. Fineract does that once, and responds to a repeat under another key with an error that is
// no rejection; the next attempt then finds it reversed.
func (c *core) reversePosted(ctx context.Context, s step, t posted) ams.Outcome[time.Time] {
	s.action, s.role = actionReverse, strconv.FormatInt(t.ID, 10)
	path := fmt.Sprintf("/savingsaccounts/%d/transactions/%d?command=reverse", t.account, t.ID)
	return then(c.command(ctx, s, path, map[string]any{}), func(reply wire.Reply) ams.Outcome[time.Time] {
		told := fmt.Errorf("fineract returned %d to %s: %s", reply.Status, s.action, reason(reply))
		no, rejected := refusal(reply)
		switch {
		case reply.Status == http.StatusOK && executed(reply):
			return ams.Done(time.Time{})
		case rejected:
			return ams.Rejected[time.Time](no.Code, "%s", no.Reason)
		case reply.Status == http.StatusUnauthorized || forbidden(reply):
			return ams.NotSent[time.Time](fmt.Errorf("%w (the user needs the permission %s_SAVINGSACCOUNT)", told, s.action))
		}
		return ams.Unknown[time.Time](fmt.Errorf("%w (is %s_SAVINGSACCOUNT under maker-checker?)", told, s.action))
	})
}

// executed reports whether a response is the result of a command, and not that of one that awaits an approval.
func executed(reply wire.Reply) bool {
	var result struct {
		Account    int64  `json:"savingsId"`
		Loan       int64  `json:"loanId"`
		Entry      string `json:"transactionId"`
		RolledBack bool   `json:"rollbackTransaction"`
	}
	if json.Unmarshal(reply.Body, &result) != nil || result.RolledBack {
		return false
	}
	return result.Account != 0 || result.Loan != 0 || result.Entry != ""
}
