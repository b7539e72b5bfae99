package returns

import (
	"context"
	"errors"

	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
)

// passToHolder gives a reversal that a duplicate cannot book to the payment that has credited the money, so that nothing draws on that.
// It is open there, because the two may only resemble each other. Any other return keeps its booking.
func (s Service) passToHolder(ctx context.Context, p *payment.Payment, r payment.Return, open payment.Booking) (payment.Booking, error) {
	id := payment.HolderOf(p)
	if id == "" || r.By != "" {
		return open, nil
	}
	book, err := s.Refunds.FindReceived(ctx, p.Terms.Owner(), id)
	if errors.Is(err, refund.ErrNoLegs) {
		return open, nil
	}
	if err != nil {
		return open, err
	}
	holder := book.Original
	o := payment.Returnable(holder)
	if o == nil {
		return open, nil
	}
	r.Operation = o.Reference
	matched := payment.Booking{State: payment.ReturnMatched, TransactionID: id}
	if known := payment.FindReturn(holder, r); known != nil && !known.IsByRail() { // The rail confirms what an operator has recorded there.
		_, err = s.Report(ctx, holder, r, "")
		return matched, err
	}
	r.Booking = payment.OpenReturn("the rail has reported it for the duplicate %s. If that is this payment's money, "+
		"report the return here with the same id and amount", p.Terms.TransactionID)
	return matched, s.noteOpen(ctx, holder, r)
}

// noteOpen adds an open return to a payment, unless that has the report.
func (s Service) noteOpen(ctx context.Context, p *payment.Payment, r payment.Return) error {
	book, err := s.Refunds.OfRecorded(ctx, p)
	if err != nil || payment.FindReturn(book.Original, r) != nil {
		return err
	}
	if err := s.updateExceptions(ctx, p, r, r.Booking); err != nil {
		return err
	}
	return s.note(ctx, p, r)
}
