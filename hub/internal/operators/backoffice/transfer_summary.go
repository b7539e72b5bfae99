package backoffice

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// addSequels adds what a payment's own journal does not know: what has left suspense, and what was refunded or returned. Every
// response with payments passes here, so that all screens show the same status.
func addSequels(ctx context.Context, store *ops.Store, transfers ...*ops.Transfer) error {
	if err := store.AddLateReturns(ctx, transfers...); err != nil {
		return err
	}
	if err := noteTakenBack(ctx, store, transfers); err != nil {
		return err
	}
	var committed []string
	for _, t := range transfers {
		if err := store.AddSuspense(ctx, t); err != nil {
			return err
		}
		if t.State == string(contract.Committed) {
			committed = append(committed, t.TransactionID)
		}
	}
	refunded, err := store.WithRefunds(ctx, committed)
	if err != nil {
		return err
	}
	for _, t := range transfers {
		if t.State != string(contract.Committed) || !refunded[t.TransactionID] {
			continue
		}
		sum, err := refundedOf(ctx, store, *t)
		if err != nil {
			return err
		}
		noteRefunded(t, sum)
	}
	return nil
}

// noteTakenBack shows each payout as its payee has it. A return does not count as far as corrections say that its money never came.
func noteTakenBack(ctx context.Context, store *ops.Store, transfers []*ops.Transfer) error {
	var bookings []string
	for _, t := range transfers {
		bookings = append(bookings, bookingsOfPayout(t)...)
	}
	corrected, err := store.CorrectedAmong(ctx, bookings)
	if err != nil {
		return err
	}
	for _, t := range transfers {
		if !slices.ContainsFunc(bookingsOfPayout(t), func(id string) bool { return corrected[id] }) {
			continue
		}
		l, err := store.LineageOf(ctx, t.Payment)
		if err != nil {
			return err
		}
		standing := l.Standing()
		t.Details.Returns = payment.ReturnLines(standing)
		switch back := payment.Returned(standing); {
		case back == payment.Returned(t.Payment):
			continue
		case back.IsPositive():
			t.Details.Summary.Undone = ops.PartlyReturned
		default:
			t.Details.Summary.Undone = ""
		}
		if t.Reason == t.Payment.Status().Reason {
			t.Reason = standing.Status().Reason
		}
	}
	return nil
}

func bookingsOfPayout(t *ops.Transfer) []string {
	if t.Payment == nil || t.Payment.Terms.PayeeRail == "" {
		return nil
	}
	return payment.ReturnBookings(t.Payment)
}

// noteRefunded adds the sum of a payment's COMMITTED refunds, which may be empty, to its summary.
func noteRefunded(t *ops.Transfer, refunded string) {
	back, err := money.Parse(refunded, t.Currency)
	if err != nil {
		return
	}
	if returned := payment.Returned(t.Payment); returned.Currency == back.Currency {
		back.Minor += returned.Minor
	}
	whole, err := money.Parse(payment.RefundableAmount(t.Payment, false).Value, t.Currency)
	inFull := err == nil && back.Minor >= whole.Minor
	switch s := t.Details.Summary; {
	case s.Undone != "" && inFull:
		s.Undone = ops.Returned
	case s.Undone != "":
	case inFull:
		s.Undone = ops.Refunded
	default:
		s.Undone = ops.PartlyRefunded
	}
}

// pointersTo returns the addresses of a list's items.
func pointersTo(transfers []ops.Transfer) []*ops.Transfer {
	pointers := make([]*ops.Transfer, len(transfers))
	for i := range transfers {
		pointers[i] = &transfers[i]
	}
	return pointers
}
