package fineract

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
)

// Quote validates an account and computes its charges, which only a payer has. Fineract's own quote is a command that gives no more.
func (c *core) Quote(ctx context.Context, request ams.QuoteRequest) ams.Outcome[ams.Quote] {
	free, id := money.Amount{Currency: request.Amount.Currency}, request.Account
	quote := ams.Quote{Reference: request.Reference, Amount: request.Amount, Fee: free, Commission: free, Total: request.Amount}
	if number, is := id.Loan(); is {
		if request.Direction == ams.DirectionDebit && !c.options.Disburses { // Otherwise PartyFor has validated it.
			return notOfALoan[ams.Quote](id)
		}
		return then(c.loan(ctx, number), func(l loan) ams.Outcome[ams.Quote] {
			c.keepAccount(ctx, id, l.ID, quoted{}, loanTemplate(l.ID))
			return then(c.loanAttributes(ctx, l), func(details *ams.PartyDetails) ams.Outcome[ams.Quote] {
				quote.Details = details
				return ams.Done(quote)
			})
		})
	}
	if number, is := ledgerID(id); is { // PartyFor has validated it
		c.keepAccount(ctx, id, number, quoted{}, officeTemplate)
		return ams.Done(quote)
	}
	return then(c.storing(ctx, id, request.Amount), func(s savings) ams.Outcome[ams.Quote] {
		charged := ams.Done(quoted{Overdraft: s.Overdraft})
		if request.Direction == ams.DirectionDebit {
			charged = c.bookable(ctx, s, request.Amount, c.plannedRoute(ctx).PaymentType)
		}
		return then(charged, func(q quoted) ams.Outcome[ams.Quote] {
			c.keepAccount(ctx, id, s.ID, q, savingsTemplate(s.ID))
			quote.Fee.Minor = q.Fee
			quote.Total.Minor += q.Fee
			return ams.Done(quote)
		})
	})
}

// quoted is the note of what was quoted for a transfer: its fee in minor units, or why there is none.
type quoted struct {
	Fee int64 `json:"fee"`
	// Overdraft is true if the account has one.
	Overdraft bool `json:"overdraft,omitempty"`
	// Free is true if the fee relies on a free withdrawal.
	Free   bool     `json:"free,omitempty"`
	Code   ams.Code `json:"code,omitempty"`
	Reason string   `json:"reason,omitempty"`
}

func feeNote(code string) string { return "fee:" + code }

// quoted reads a note of a verdict; nil if there is none.
func (c *core) quoted(ctx context.Context, name string) (q *quoted, err error) {
	note, err := c.options.Notes.Read(ctx, name)
	if err == nil && note != nil {
		err = json.Unmarshal(note, &q)
	}
	return q, err
}

// decide returns the verdict that is noted under a name, and has it made if there is none. The books change between two attempts, and
// a second verdict could reject an operation that the first one has let through.
func (c *core) decide(ctx context.Context, name string, judge func() ams.Outcome[quoted]) ams.Outcome[quoted] {
	q, err := c.quoted(ctx, name)
	if err == nil && q == nil {
		judged := judge()
		verdict, done := judged.Value()
		no, rejected := judged.Rejection()
		if !done && !rejected {
			return judged
		}
		verdict.Code, verdict.Reason = no.Code, no.Reason
		note, _ := json.Marshal(verdict) // numbers and strings only
		if note, _, err = c.options.Notes.Once(ctx, name, note); err == nil {
			err = json.Unmarshal(note, &q)
		}
	}
	switch {
	case err != nil:
		return ams.NotSent[quoted](fmt.Errorf("intent record %s: %w", name, err))
	case q.Code != "":
		return ams.Rejected[quoted](q.Code, "%s", q.Reason)
	}
	return ams.Done(*q)
}

// fee is what is held beside the amount of a move that begins with this step. Fineract charges it with the withdrawal whether it
// was held or not, and finds a hold only by the same total, so the first quote is noted before anything is held. Its refusal is
// noted too: a later quote may be refused for the very money that another worker has held meanwhile.
func (c *core) fee(ctx context.Context, first step) ams.Outcome[quoted] {
	if first.role != rolePayer || first.action == actionRelease {
		return ams.Done(quoted{})
	}
	if m := first.move; m.Admitted && m.Operation == ams.OperationBook {
		return ams.Done(quoted{Fee: m.Quoted.Minor})
	} else if m.Admitted && m.Operation == ams.OperationHold {
		return c.admittedHold(ctx, m)
	}
	return c.decide(ctx, feeNote(first.code), func() ams.Outcome[quoted] {
		if first.action != actionPrepare {
			return ams.Done(quoted{})
		}
		bookable := then(c.storing(ctx, first.move.Account, first.move.Amount), func(s savings) ams.Outcome[quoted] {
			return c.bookable(ctx, s, first.move.Amount, 0)
		})
		return then(bookable, func(q quoted) ams.Outcome[quoted] {
			if first.move.Operation == ams.OperationHold {
				if err := c.index(ctx, first.move, first.move.Amount.Minor+q.Fee); err != nil {
					return ams.NotSent[quoted](err)
				}
			}
			return ams.Done(q)
		})
	})
}

// admittedHold is fee for a hold whose payment has journaled the quote, so that no note is needed.
func (c *core) admittedHold(ctx context.Context, m guard.Move) ams.Outcome[quoted] {
	if r := c.route(ctx, m, m.Account); r.ID != 0 {
		return ams.Done(quoted{Fee: m.Quoted.Minor, Overdraft: r.Overdraft, Free: r.Free})
	}
	return then(c.savings(ctx, m.Account), func(s savings) ams.Outcome[quoted] {
		return ams.Done(quoted{Fee: m.Quoted.Minor, Overdraft: s.Overdraft})
	})
}
