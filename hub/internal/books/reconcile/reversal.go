package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// differenceOf names what a booking accounts for: its row, or the key of a difference without one.
func differenceOf(b contract.Booking) string { return cmp.Or(b.Row, b.Key) }

// PlanReversal returns the booking that reverses that of a break, or else what stands against it.
func PlanReversal(ctx context.Context, s *Service, tenant, breakID string) (reversal contract.Booking, problem string, err error) {
	all, err := ops.NewBookings(s.store).History(ctx, tenant)
	if err != nil {
		return reversal, "", err
	}
	i := slices.IndexFunc(all, func(b ops.Booking) bool { return b.Break == breakID })
	if i < 0 {
		return reversal, "it has no booking", nil
	}
	b := all[i]
	switch {
	case b.ReversedAt != 0:
		return reversal, "its booking is reversed already", nil
	case b.Kind == contract.BookReturn:
		return reversal, "its return has moved a customer's money: take that back with payhub payment undo", nil
	case b.Kind == contract.BookCredit:
		id, err := creditedPayment(ctx, s, tenant, b.Reference)
		return reversal, "its credit has moved a customer's money: give that back to the payer with payhub payment refund " + id +
			", or move it with payhub payment correct", err
	}
	for _, later := range all[i+1:] {
		if later.ReversedAt == 0 && buildsOn(later.Booking, b.Booking) {
			return reversal, "the later booking of the break " + later.Break + " builds on it, so reverse that first", nil
		}
	}
	if invalid := s.validate(ops.Reconciliation{Tenant: tenant, Date: b.Day}, nil); invalid != nil { // no run could reopen the row
		return reversal, invalid.Error(), nil
	}
	reversal = b.Booking
	reversal.Kind, reversal.Reverses = contract.BookReversal, b.Kind
	return reversal, "", nil
}

// buildsOn reports whether a later booking is about the difference of an earlier one, or about a row or a share of its set.
func buildsOn(later, b contract.Booking) bool {
	isItsRow := func(row contract.MatchedRow) bool { return row.ID == storedID(later.Row) }
	return differenceOf(later) == differenceOf(b) || b.Set != nil && slices.ContainsFunc(b.Set.Rows, isItsRow)
}

// creditedPayment returns the id of the payment with a receipt, or a placeholder if the store lacks it.
func creditedPayment(ctx context.Context, s *Service, tenant, receipt string) (string, error) {
	id := "ID"
	err := ops.NewPaymentRecords(s.store).Named(ctx, []string{receipt}, func(t *ops.PaymentRecord) error {
		if t.PayeeTenant == tenant && t.Details.Original == "" {
			id = t.TransactionID
		}
		return nil
	})
	return id, err
}

// reopen gives each difference whose booking was reversed a new break. A break that an operator has closed never opens again, so a
// store can apply runs and decisions in any order.
func (x bookings) reopen(findings []finding) {
	for i := range findings {
		f := &findings[i]
		if f.Item == nil {
			continue
		}
		if f.Item.Reversals = x.reversals[cmp.Or(f.Item.Row, f.Item.Key)]; f.Item.Reversals > 0 {
			f.subject += fmt.Sprint(" after reversal ", f.Item.Reversals)
		}
		if lapsed := x.sets.byRow[f.Item.Row]; lapsed != nil {
			f.subject += " after match " + lapsed.ID
		}
	}
}

// loadFormerMatches adds the payments to which the day's rows are no longer matched. They may lack a row again, and be of another day.
func (r *intake) loadFormerMatches(ctx context.Context) error {
	former := r.bookings.formerMatches[r.date]
	return errors.Join(r.compareAgain(ctx, former), r.compareMembersAgain(ctx, former))
}

// compareAgain makes the payments with some names part of the comparison, whatever their day.
func (r *intake) compareAgain(ctx context.Context, names []string) error {
	return r.lookUp(ctx, names, func(t *ops.PaymentRecord, p payment) {
		if p.concerns(r.tenant) {
			r.addPayment(t, p, true)
		}
	})
}
