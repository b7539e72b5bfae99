package fineract

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/wire"
)

// This file makes the moves of a route that has a payment type. The interoperation API cannot be given one.

// holdPrefix begins the reason of payhub's holds. Fineract erases a reason when it releases the hold.
const holdPrefix = "payhub "

// mostReason is how long the reason of a hold may be.
const mostReason = 100

func holdReason(hold ams.Reference) string {
	if len(holdPrefix)+len(hold) > mostReason {
		return holdPrefix + transferCode(hold)
	}
	return holdPrefix + string(hold)
}

func savingsPath(id int64) string { return "/savingsaccounts/" + strconv.FormatInt(id, 10) }

// batchKey is the idempotency key of the nth posting of a move.
func (c *core) batchKey(m guard.Move, n int) string {
	return step{action: "BATCH", role: strconv.Itoa(n), move: m}.key(c.options.Tenant, 0)
}

// posting is the nth deposit or withdrawal of a move; amount is negative for a withdrawal. It has the routing code and the receipt number
// that the interoperation API would give it, so one search finds both.
func (c *core) posting(m guard.Move, n int, r route, code string, amount money.Amount) batchCommand {
	command := "deposit"
	if amount.Minor < 0 {
		command, amount = "withdrawal", amount.Neg()
	}
	body := withProviderReceipt(map[string]any{
		"transactionAmount": json.Number(amount.Decimal()), "paymentTypeId": r.PaymentType,
		"routingCode": routing, "receiptNumber": code, "note": remark(m),
	}, m)
	return batchCommand{path: savingsPath(r.ID) + "/transactions?command=" + command, key: c.batchKey(m, n), body: body}
}

// post is Do by the savings API.
func (c *core) post(ctx context.Context, m guard.Move, r route) ams.Outcome[time.Time] {
	return then(c.resolve(ctx, r, m.Account, m.Amount), func(r route) ams.Outcome[time.Time] {
		return c.locked(ctx, []ams.Account{m.Account}, func() ams.Outcome[time.Time] {
			switch m.Operation {
			case ams.OperationHold:
				return c.placeHold(ctx, m, r)
			case ams.OperationBook:
				return c.bookHold(ctx, m, r)
			case ams.OperationRelease:
				return c.releaseHold(ctx, m, r, m.Target)
			case ams.OperationReverse:
				return c.reverse(ctx, m, r)
			}
			return c.postDeposit(ctx, m, r)
		})
	})
}

func (c *core) postDeposit(ctx context.Context, m guard.Move, r route) ams.Outcome[time.Time] {
	return c.postBatch(ctx, m, savingsTemplate(r.ID), []batchCommand{c.posting(m, 0, r, transferCode(m.Reference), m.Amount)})
}

// postBatch sends the commands of a move. A replay says only that the key was used, so the books must then show the move.
func (c *core) postBatch(ctx context.Context, m guard.Move, template string, commands []batchCommand) ams.Outcome[time.Time] {
	return then(c.batch(ctx, template, commands), func(replies []wire.Reply) ams.Outcome[time.Time] {
		if replies != nil {
			keepCharge(ctx, m, commands, replies)
			return ams.Done(time.Time{})
		}
		traced := c.Trace(ctx, m)
		switch found, read := traced.Value(); {
		case !read:
			return ams.Unknown[time.Time](traced.Err())
		case found:
			return ams.Done(time.Time{})
		case m.Operation == ams.OperationHold:
			return then(c.resolve(ctx, c.route(ctx, m, m.Account), m.Account, m.Amount), func(r route) ams.Outcome[time.Time] {
				return c.endedHold(ctx, m, r)
			})
		}
		return otherAmount(m)
	})
}

// measured reads the account before and after a withdrawal, in the same transaction. The difference is the withdrawal's charge.
func measured(r route, withdrawal batchCommand) []batchCommand {
	read := batchCommand{path: savingsPath(r.ID) + "?chargeStatus=all"} // a batch has no default for it
	return []batchCommand{read, withdrawal, read}
}

// chargeOf is the key under which a call caches the charge on a move.
type chargeOf ams.Reference

// keepCharge caches what the reads of measured have found. Without them, Charged searches the books.
func keepCharge(ctx context.Context, m guard.Move, commands []batchCommand, replies []wire.Reply) {
	var totals []int64
	for i, command := range commands {
		if command.body != nil {
			continue
		}
		var s savings
		if json.Unmarshal(replies[i].Body, &s) != nil || s.ID == 0 {
			return
		}
		total, err := s.amount(s.Summary.Charged)
		if err != nil {
			return
		}
		totals = append(totals, total.Minor)
	}
	if call, _ := admitted.CallOf(ctx); len(totals) == 2 {
		call.Cache[chargeOf(m.Reference)] = money.Amount{Minor: totals[1] - totals[0], Currency: m.Amount.Currency}
	}
}

// heldTotal is what the hold of a move reserves.
func heldTotal(m guard.Move) money.Amount {
	return money.Amount{Minor: m.Amount.Minor + m.Quoted.Minor, Currency: m.Amount.Currency}
}

func (c *core) placeHold(ctx context.Context, m guard.Move, r route) ams.Outcome[time.Time] {
	placed := c.postBatch(ctx, m, savingsTemplate(r.ID), []batchCommand{{
		path: savingsPath(r.ID) + "/transactions?command=holdAmount", key: c.batchKey(m, 0),
		body: map[string]any{"transactionAmount": json.Number(heldTotal(m).Decimal()), "reasonForBlock": holdReason(m.Reference)},
	}})
	return c.keepIfCovered(ctx, m, quoted{Fee: m.Quoted.Minor, Overdraft: r.Overdraft, Free: r.Free}, placed, func() error {
		release := m
		release.Operation, release.Target = ams.OperationRelease, m.Reference
		return c.releaseHold(ctx, release, r, m.Reference).Err()
	})
}

// releaseOf returns the command that releases a hold; none if the hold is not open.
func (c *core) releaseOf(ctx context.Context, m guard.Move, r route, hold ams.Reference) ams.Outcome[[]batchCommand] {
	open := func(t transaction) bool { return !t.Reversed && t.ReleaseID == 0 && t.Reason == holdReason(hold) }
	query := search{types: []int{typeHold}, amount: heldTotal(m), from: r.earliest(), keep: open, last: open}
	return then(c.history(ctx, savings{ID: r.ID}, query), func(found []transaction) ams.Outcome[[]batchCommand] {
		if len(found) == 0 {
			return ams.Done[[]batchCommand](nil)
		}
		path := fmt.Sprintf("%s/transactions/%d?command=releaseAmount", savingsPath(r.ID), found[0].ID)
		return ams.Done([]batchCommand{{path: path, body: map[string]any{}}})
	})
}

// bookHold releases a hold and withdraws its amount in one transaction. The payee has been paid, so a hold that a teller has released is
// booked all the same.
func (c *core) bookHold(ctx context.Context, m guard.Move, r route) ams.Outcome[time.Time] {
	return then(c.releaseOf(ctx, m, r, m.Target), func(release []batchCommand) ams.Outcome[time.Time] {
		withdrawal := c.posting(m, 0, r, transferCode(m.Target), m.Amount.Neg())
		return c.postBatch(ctx, m, savingsTemplate(r.ID), append(release, measured(r, withdrawal)...))
	})
}

func (c *core) releaseHold(ctx context.Context, m guard.Move, r route, hold ams.Reference) ams.Outcome[time.Time] {
	return then(c.releaseOf(ctx, m, r, hold), func(release []batchCommand) ams.Outcome[time.Time] {
		if release != nil {
			return c.postBatch(ctx, m, savingsTemplate(r.ID), release)
		}
		return then(c.rows(ctx, m.Account, transferCode(hold), m.Amount, r.earliest()), func(found rows) ams.Outcome[time.Time] {
			if found.debit.Minor > 0 {
				return ams.Rejected[time.Time](ams.CodeHoldBooked, "hold %s has been booked", hold)
			}
			return ams.Done(time.Time{})
		})
	})
}

// traceSavingsHold is Trace for a hold of the savings API or its release. A released hold cannot be told from one that never was.
func (c *core) traceSavingsHold(ctx context.Context, m guard.Move, r route) ams.Outcome[bool] {
	hold, release := m.Reference, m.Operation == ams.OperationRelease
	if release {
		hold = m.Target
	}
	return then(c.savings(ctx, m.Account), func(s savings) ams.Outcome[bool] {
		r.ID = s.ID
		return then(c.releaseOf(ctx, m, r, hold), func(open []batchCommand) ams.Outcome[bool] {
			if open != nil {
				return ams.Done(!release)
			}
			return then(c.rows(ctx, m.Account, transferCode(hold), m.Amount, r.earliest()), func(found rows) ams.Outcome[bool] {
				booked := found.debit.Minor > 0
				return ams.Done(booked != release)
			})
		})
	})
}
