package blnk

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// HeldBefore lists inflight transactions of payhub without children. Every hold that there ever was is inflight, so only those of
// balances with something held are read.
func (c *core) HeldBefore(ctx context.Context, before time.Time, limit int) ams.Outcome[[]ams.HeldAmount] {
	holding, err := all[balance](ctx, c, condition{Field: "inflight_debit_balance", Operator: "ne", Value: "0"})
	if err != nil {
		return ams.NotSent[[]ams.HeldAmount](err)
	}
	var found []ams.HeldAmount
	for _, b := range holding {
		holds, err := all[transaction](ctx, c, is("source", b.ID), is("status", statusInflight))
		if err != nil {
			return ams.NotSent[[]ams.HeldAmount](err)
		}
		holds = slices.DeleteFunc(holds, func(t transaction) bool {
			return t.Meta.Payhub != string(ams.OperationHold) || !t.CreatedAt.Before(before)
		})
		for some := range slices.Chunk(holds, pageSize) {
			open, err := c.open(ctx, some)
			if err != nil {
				return ams.NotSent[[]ams.HeldAmount](err)
			}
			found = append(found, open...)
		}
	}
	slices.SortFunc(found, func(x, y ams.HeldAmount) int { return x.Placed.Compare(y.Placed) })
	return ams.Done(found[:min(len(found), limit)])
}

// open are those of some holds that have no children.
func (c *core) open(ctx context.Context, holds []transaction) (found []ams.HeldAmount, err error) {
	parents := condition{Field: "parent_transaction", Operator: "in"}
	for _, hold := range holds {
		parents.Values = append(parents.Values, hold.ID)
	}
	ends, err := all[transaction](ctx, c, parents)
	if err != nil {
		return nil, err
	}
	for _, hold := range holds {
		if slices.ContainsFunc(ends, func(end transaction) bool { return end.Parent == hold.ID }) {
			continue
		}
		// Older versions of Blnk list children without naming their parent, so what looks open is asked about by itself.
		children, err := c.children(ctx, hold.ID)
		if err != nil {
			return nil, err
		}
		amount, err := c.amount(hold)
		if err != nil {
			return nil, err
		}
		if len(children) == 0 {
			found = append(found, ams.HeldAmount{Reference: ams.Reference(hold.Reference), Account: ams.Account(hold.Source), Amount: amount, Placed: hold.CreatedAt})
		}
	}
	return found, nil
}
