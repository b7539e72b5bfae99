package fineract

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
)

// entries returns the debits, which are negative, and the credits of a transfer. Those on the general ledger cannot be part of a batch.
func entries(m guard.Move) (batched, ledger []ams.TransferEntry, err error) {
	request, err := m.Transfer()
	for i := range request.Debits {
		request.Debits[i].Amount = request.Debits[i].Amount.Neg()
	}
	for _, e := range append(request.Debits, request.Credits...) {
		if _, is := ledgerID(e.Account); is {
			ledger = append(ledger, e)
		} else {
			batched = append(batched, e)
		}
	}
	return batched, ledger, err
}

// transferAll is Do for a transfer: one batch for savings accounts and loans, and then a journal entry for each ledger account.
func (c *core) transferAll(ctx context.Context, m guard.Move) ams.Outcome[time.Time] {
	batched, ledger, err := entries(m)
	switch {
	case err != nil:
		return ams.NotSent[time.Time](err)
	case len(batched) == 0:
		return ams.Rejected[time.Time](ams.CodeUnsupported, "a transfer needs a savings account or a loan")
	case c.route(ctx, m, m.Account).PaymentType == 0:
		return ams.NotSent[time.Time](errors.New("a transfer needs accountSystem.paymentTypes"))
	}
	for _, e := range ledger {
		if r := c.route(ctx, m, e.Account); r.ID == 0 {
			if checked := c.ledgerAccount(ctx, e.Account, r); checked.Kind() != ams.KindDone {
				return passOn[time.Time](checked)
			}
		}
	}
	var commands []batchCommand
	var accounts []ams.Account
	var template string
	for n, e := range batched {
		made := c.entryCommands(ctx, m, n, e, &template)
		more, ok := made.Value()
		if !ok {
			return passOn[time.Time](made)
		}
		commands, accounts = append(commands, more...), append(accounts, e.Account)
	}
	posted := c.locked(ctx, accounts, func() ams.Outcome[time.Time] { return c.postBatch(ctx, m, template, commands) })
	if posted.Kind() == ams.KindDone {
		if err := c.postLedgerEntries(ctx, m, ledger, false); err != nil {
			return ams.Unknown[time.Time](err)
		}
	}
	return posted
}

// entryCommands returns the commands for the nth entry of a transfer, and sets where the business date can be read.
func (c *core) entryCommands(ctx context.Context, m guard.Move, n int, e ams.TransferEntry, template *string) ams.Outcome[[]batchCommand] {
	r := c.route(ctx, m, e.Account)
	number, isLoan := e.Account.Loan()
	if !isLoan {
		return then(c.resolve(ctx, r, e.Account, e.Amount), func(r route) ams.Outcome[[]batchCommand] {
			*template = savingsTemplate(r.ID)
			posting := c.posting(m, n, r, transferCode(m.Reference), e.Amount)
			if n == 0 && e.Account == m.Account {
				return ams.Done(measured(r, posting))
			}
			return ams.Done([]batchCommand{posting})
		})
	}
	if e.Amount.Minor < 0 {
		return notOfALoan[[]batchCommand](e.Account)
	}
	id := ams.Done(r.ID)
	if r.ID == 0 {
		id = then(c.loan(ctx, number), func(l loan) ams.Outcome[int64] {
			if l.Currency.Code != e.Amount.Currency {
				return wrongCurrency[int64](e.Account, string(l.Currency.Code), e.Amount)
			}
			return then(c.repayable(ctx, l, e.Account, entryCode(m, n)), func(quoted) ams.Outcome[int64] { return ams.Done(l.ID) })
		})
	}
	return then(id, func(id int64) ams.Outcome[[]batchCommand] {
		*template = loanTemplate(id)
		body := withProviderReceipt(map[string]any{
			"transactionAmount": json.Number(e.Amount.Decimal()), "paymentTypeId": r.PaymentType, "externalId": entryCode(m, n), "note": remark(m),
		}, m)
		return ams.Done([]batchCommand{{path: loan{ID: id}.transactions() + "?command=repayment", key: c.batchKey(m, n), body: body}})
	})
}

// entryCode identifies the nth entry of a transfer where Fineract needs a code for each: on a loan, and in the general ledger.
func entryCode(m guard.Move, n int) string {
	return transferCode(ams.Reference(fmt.Sprintf("%s/%d", m.Reference, n)))
}

// postLedgerEntries finishes a transfer whose batch is in the books, so no rejection is final.
func (c *core) postLedgerEntries(ctx context.Context, m guard.Move, ledger []ams.TransferEntry, searchFirst bool) error {
	for n, e := range ledger {
		entry := journalEntry{step{action: actionJournal, role: fmt.Sprint(n), code: entryCode(m, n), move: m, halfway: true}, e}
		if err := c.postEntry(ctx, entry, searchFirst).Err(); err != nil {
			return fmt.Errorf("the entry on %s is still to be made: %s", e.Account, err.Error())
		}
	}
	return nil
}

// traceAll is Trace for a transfer. One entry proves the whole batch. A transfer that has begun is finished here.
func (c *core) traceAll(ctx context.Context, m guard.Move) ams.Outcome[bool] {
	batched, ledger, err := entries(m)
	if err != nil {
		return ams.NotSent[bool](err)
	}
	if len(batched) == 0 {
		return ams.Done(false)
	}
	return then(c.traceEntry(ctx, m, batched[0]), func(found bool) ams.Outcome[bool] {
		if found {
			if err := c.postLedgerEntries(ctx, m, ledger, true); err != nil {
				return ams.NotSent[bool](err)
			}
		}
		return ams.Done(found)
	})
}

// traceEntry looks for the first entry of a transfer's batch.
func (c *core) traceEntry(ctx context.Context, m guard.Move, e ams.TransferEntry) ams.Outcome[bool] {
	if number, is := e.Account.Loan(); is {
		return then(c.loan(ctx, number), func(l loan) ams.Outcome[bool] {
			return then(c.loanTransaction(ctx, l, entryCode(m, 0)), func(r loanTransaction) ams.Outcome[bool] { return ams.Done(r.ID != 0) })
		})
	}
	amount := e.Amount
	amount.Minor = max(amount.Minor, -amount.Minor)
	found := c.rows(ctx, e.Account, transferCode(m.Reference), amount, c.route(ctx, m, e.Account).earliest())
	return then(found, func(r rows) ams.Outcome[bool] { return ams.Done(r != rows{}) })
}
