package fineract

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/adapters/ams/wire"
	"github.com/payhub/payhub/flows/contract/money"
)

// Fineract shows the amount and day of a hold, but not its transfer code. So the notes have an index from account, amount and day
// to references, and a hold is confirmed by replaying its command.

func indexNote(account ams.Account, total int64, day time.Time, n int) string {
	return "held:" + uuid.NewSHA1(namespace, fmt.Appendf(nil, "%s|%d|%s|%d", account, total, day.Format(time.DateOnly), n)).String()
}

// index adds a hold to the index before it is placed.
func (c *core) index(ctx context.Context, m guard.Move, total int64) error {
	today := c.options.Now().UTC()
	name := func(n int) string { return indexNote(m.Account, total, today, n) }
	n, err := c.firstNote(ctx, name, func(note []byte) bool { return note == nil })
	for there := []byte(nil); err == nil && string(there) != string(m.Reference); n++ {
		there, _, err = c.options.Notes.Once(ctx, name(n), []byte(m.Reference))
	}
	return err
}

// candidates adds the indexed holds that an open hold in the books may be. Fineract's day is that of the tenant's time zone.
func (c *core) candidates(ctx context.Context, open ams.HeldAmount, seen map[string]bool) (found []ams.HeldAmount, err error) {
	for offset := -1; offset <= 1; offset++ {
		for n := 0; ; n++ {
			name := indexNote(open.Account, open.Amount.Minor, open.Placed.AddDate(0, 0, offset), n)
			if seen[name] {
				break
			}
			seen[name] = true
			reference, err := c.options.Notes.Read(ctx, name)
			if err != nil {
				return nil, err
			}
			if reference == nil {
				break
			}
			if open.Reference = ams.Reference(reference); !seen[string(reference)] {
				seen[string(reference)], found = true, append(found, open)
			}
		}
	}
	return found, nil
}

// pageSize is how many accounts are listed at a time.
const pageSize = 200

// HeldBefore lists the holds that may be open, account by account; the guard drops those that have ended and applies the limit. It
// reads every account of the tenant, so it is for once in a while. An account whose history cannot be read is skipped, so that it does
// not hide the holds of the others; its error is returned when there are no others.
func (c *core) HeldBefore(ctx context.Context, before time.Time, _ int) ams.Outcome[[]ams.HeldAmount] {
	var found []ams.HeldAmount
	var unread error
	seen, latest := map[string]bool{}, before.AddDate(0, 0, 1) // the tenant's day may be ahead
	for offset := 0; ; offset += pageSize {
		listed := ask[savingsPage](ctx, c, fmt.Sprintf("/savingsaccounts?offset=%d&limit=%d", offset, pageSize))
		p, ok := listed.Value()
		if !ok {
			return ams.NotSent[[]ams.HeldAmount](listed.Err())
		}
		for _, item := range p.Items {
			if rational(item.OnHold).Sign() == 0 {
				continue
			}
			read := c.transactions(ctx, item, func(t transaction) bool { return t.Type.ID == typeHold && t.ReleaseID == 0 && t.Date.Before(latest) })
			open, ok := read.Value()
			if !ok {
				if unread = read.Err(); ctx.Err() != nil {
					return ams.NotSent[[]ams.HeldAmount](unread)
				}
			}
			for _, t := range open {
				amount, err := wire.Amount(t.Amount, item.Currency.Code)
				if err != nil {
					continue // not an amount that payhub holds
				}
				some, err := c.candidates(ctx, ams.HeldAmount{Account: ams.Account(item.ExternalID), Amount: amount, Placed: t.Date.Time}, seen)
				if err != nil {
					return ams.NotSent[[]ams.HeldAmount](err)
				}
				found = append(found, some...)
			}
		}
		if len(p.Items) < pageSize {
			if len(found) == 0 && unread != nil {
				return ams.NotSent[[]ams.HeldAmount](unread)
			}
			return ams.Done(found)
		}
	}
}

// traceHold is Trace for a hold or its release. If the books have a hold that fits, the commands are replayed under their keys. That
// is safe: the fee note proves that the guard has admitted the hold, and a release is traced only once it has won the hold's end.
func (c *core) traceHold(ctx context.Context, m guard.Move) ams.Outcome[bool] {
	hold, release := m, m.Operation == ams.OperationRelease
	if release {
		hold = guard.Move{Operation: ams.OperationHold, Reference: m.Target, Account: m.Account, Amount: m.Amount, At: m.At}
	}
	code := transferCode(hold.Reference)
	q, err := c.quoted(ctx, code)
	if err != nil {
		return ams.NotSent[bool](err)
	}
	if q == nil || q.Code != "" {
		return ams.Done(false)
	}
	total := money.Amount{Minor: m.Amount.Minor + q.Fee, Currency: m.Amount.Currency}
	fitting := then(c.savings(ctx, m.Account), func(s savings) ams.Outcome[[]transaction] {
		return c.transactions(ctx, s, func(t transaction) bool {
			amount, _ := wire.Amount(t.Amount, s.Currency.Code)
			return t.Type.ID == typeHold && amount == total && (!release || t.ReleaseID != 0)
		})
	})
	return then(fitting, func(found []transaction) ams.Outcome[bool] {
		if len(found) == 0 {
			return ams.Done(false)
		}
		replay := c.take(ctx, steps(hold), q.Fee)
		if release && replay.Kind() == ams.KindDone {
			replay = c.take(ctx, steps(m), 0)
		}
		if kind := replay.Kind(); kind == ams.KindDone || kind == ams.KindRejected {
			return ams.Done(kind == ams.KindDone)
		}
		return ams.NotSent[bool](replay.Err())
	})
}
