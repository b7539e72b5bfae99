package returns

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/internal/payments/register"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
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
	r.Booking = payment.OpenReturn("the rail has reported it for the duplicate %s. If that is this payment's money, "+
		"report the return here with the same id and amount", p.Terms.TransactionID)
	return payment.Booking{State: payment.ReturnMatched, TransactionID: id}, s.noteOpen(ctx, holder, r)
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

// note records a return with its booking in a payment that is not the one being settled.
func (s Service) note(ctx context.Context, p *payment.Payment, r payment.Return) error {
	view, err := s.Engine.Lookup(ctx, journal.KeyOf(p.Terms))
	if errors.Is(err, sdk.ErrNotFound) {
		log := register.Register{Engine: s.Engine, Key: refund.LateReturnsKey(p)}
		return log.Append(ctx, register.Pin(), sdk.Append{Name: refund.EntryLateReturn, Variables: r})
	}
	if err != nil {
		return err
	}
	signal := payment.Signal{Returns: []payment.Return{r}}
	_, _, err = s.Engine.AppendJournal(ctx, sdk.Append{Instance: view.Key, Name: payment.SignalCallback, Variables: signal, Signal: true})
	return err
}
