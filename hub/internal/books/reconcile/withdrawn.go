package reconcile

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
)

// findWithdrawn adds a gap for each of the day's bookings whose row no statement has any more. present has the ids of the
// booked rows that the run has read.
func (r *intake) findWithdrawn(ctx context.Context, present map[string]bool) error {
	for row, b := range r.bookings.ofRows {
		if b.Day != r.date || present[row] || r.bookings.amounts[row] == 0 {
			continue
		}
		onOtherDay := false
		if err := r.eachStored(ctx, []string{b.Key}, func(l line) { onOtherDay = onOtherDay || l.ID == storedID(row) }); err != nil {
			return err
		}
		if !onOtherDay {
			r.scratch.add("booking of break "+b.Break, gapItem, "", true, gap{Withdrawn: &b.Booking})
		}
	}
	return r.scratch.err
}

// withdrawnFinding returns the break whose booking cancels that of a withdrawn row.
func (x bookings) withdrawnFinding(g *group, b *contract.Booking, current *ops.StoredStatement) finding {
	const gone = "a row of %s is booked as a %s, but it is gone, or its amount, date or references have changed: " +
		"book this break to cancel that booking"
	detail := fmt.Sprintf(gone, b.Key, b.Kind)
	f := newFinding(g, nil, ops.BreakBalanceGap, sourceStatement, "", detail)
	f.found(amount{-x.amounts[b.Row], money.Currency(b.Amount.Currency)})
	f.Place, f.carried = b.Place, placeOf(current) != b.Place
	f.Item = &ops.BreakItem{
		Row: b.Row, Key: b.Key, Place: b.Place, Day: b.Day, Amount: f.FoundAmount, Currency: b.Amount.Currency,
		Bookings: []contract.BookingKind{b.Kind},
	}
	return f
}

// checkWithdrawn allows only one booking of a withdrawn row: the one that cancels its others.
func (x bookings) checkWithdrawn(b contract.Booking) (problem string) {
	left := x.amounts[b.Row] + signedMinor(b.Amount.Value, b.Amount.Currency)
	if b.Kind.NamesPayment() || left != 0 {
		return "the row's statement was replaced or withdrawn"
	}
	return ""
}
