package reconcile

import (
	"cmp"
	"context"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/ops"
)

// openBreak is a break of an earlier run that is judged again.
type openBreak struct {
	ID, Source, InboxKey string
	Kind                 ops.BreakKind
	HasPayment           bool
}

func openBreakOf(c *ops.BreakCase) openBreak {
	return openBreak{c.ID, c.Break.Source, c.Break.InboxKey, c.Break.Kind, c.Break.InstanceKey != 0}
}

// loadOpenBreaks makes the payments and references of the tenant's open breaks part of the comparison.
func (r *run) loadOpenBreaks(ctx context.Context) error {
	var batch []ops.BreakCase
	err := r.history.EachOpen(ctx, r.tenant, r.id, func(c *ops.BreakCase) error {
		day, err := dayOf(c.Date, r.day.from.Location())
		if err != nil {
			return err
		}
		if c.Break.Kind == ops.BreakSuspense { // every run compares the present balance
			return r.addOpenBreaks(ctx, []ops.BreakCase{*c})
		}
		if isAboveDayLimit(&c.Break) { // it is about no payment or row, and a run adds up only its own day
			if c.Date == r.date {
				r.outcome.aboveDayLimit = append(r.outcome.aboveDayLimit, openBreakOf(c))
			}
			return nil
		}
		// A break stays open if its evidence has expired, or is in the books after the days that this run reads.
		if day.from.Before(r.expired) || c.Break.Source == sourceBooks && c.Date > r.date {
			return nil
		}
		if c.Break.Kind == ops.BreakBalanceGap && c.Date != r.date { // a run checks only the balances of its own day
			return nil
		}
		if c.Break.Source == sourceBooks {
			r.lifetimes.include(day.from)
			r.addAccount(ams.Account(c.Break.Account))
		}
		batch = append(batch, *c)
		if len(batch) < batchSize {
			return nil
		}
		err = r.addOpenBreaks(ctx, batch)
		batch = batch[:0]
		return err
	})
	if err != nil {
		return err
	}
	return r.addOpenBreaks(ctx, batch)
}

func (r *run) addOpenBreaks(ctx context.Context, cases []ops.BreakCase) error {
	var unknown []string
	for _, c := range cases {
		if r.scratch.resolve(c.Break.TransactionID).Key == "" {
			unknown = append(unknown, c.Break.TransactionID)
		}
	}
	if _, err := r.loadNamed(ctx, unknown); err != nil {
		return err
	}
	for _, c := range cases {
		b, key := c.Break, c.Break.TransactionID
		if b.InstanceKey != 0 || b.Source == sourceStatement { // the payment of a row may have become known since
			key = cmp.Or(r.scratch.resolve(key).Key, key)
		}
		r.scratch.add(key, breakItem, c.ID, true, openBreakOf(&c))
		r.scratch.addNameless(key)
	}
	return r.scratch.err
}

// clear closes the open breaks of a group that was compared and no longer has them.
func (r *run) clear(g *group, v *verdict) {
	for _, b := range g.breaks {
		remains := slices.ContainsFunc(v.findings, func(f finding) bool { return fingerprint(r.tenant, f) == b.ID })
		unread := b.HasPayment && len(g.payments) == 0 || b.Kind == ops.BreakStaleHold && !r.allHolds
		if remains || unread || v.inFlight {
			continue
		}
		r.result.Cleared++
		r.outcome.Cleared = append(r.outcome.Cleared, b.ID)
		if b.InboxKey != "" {
			r.outcome.dismissed = append(r.outcome.dismissed, b.InboxKey)
		}
	}
}
