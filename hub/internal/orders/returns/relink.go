package returns

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// relink moves a return to its payment p from the one on which it was booked by mistake. Every step is idempotent, and the settlement
// of p repeats them until the last has succeeded.
func (s Service) relink(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	wrong, err := s.Refunds.FindWrongBooking(ctx, p, r)
	if errors.Is(err, refund.ErrNoWrongBooking) {
		return payment.OpenReturn("%v", err), nil
	}
	if err != nil {
		return payment.Booking{}, err
	}
	if !r.Relinks && !wrong.Relink.Alone { // An undone booking needs no approver's move.
		return bookedElsewhere(wrong.Relink.Booking), nil
	}
	draw, problem, err := wrong.Reserve(ctx, p, r)
	if err != nil || problem != "" {
		return payment.OpenReturn("it cannot be moved to this payment, because %s", problem), err
	}
	tenant := p.Terms.Owner()
	key := sdk.OnceKey{Tenant: tenant, API: journal.APITransfer, Key: wrong.RebookingID()}
	terms, booking, err := s.termsOf(ctx, p, r, key)
	if err != nil {
		return booking, err
	}
	if booking.State != "" && wrong.Relink.Alone {
		return booking, nil
	}
	if booking.State != "" {
		return booking, wrong.Release(ctx, draw)
	}
	// Of two payments that want the return, the one that starts this gets it.
	err = intake.Return(ctx, s.Engine, key, payment.Relinked(terms, tenant, wrong.Relink))
	if errors.Is(err, sdk.ErrKeyReused) {
		return payment.OpenReturn("it has been moved to another payment meanwhile"), nil
	}
	if err != nil {
		return payment.Booking{}, err
	}
	if !wrong.Relink.Alone {
		err = s.unbook(ctx, wrong, draw, r.By)
	}
	return payment.Booking{State: payment.ReturnBooked, TransactionID: key.Key}, err
}

// Undo takes back the booking of a return that only an operator has recorded. It is idempotent, and returns the id of the payment that
// gives the money back, or else why there is none.
func (s Service) Undo(ctx context.Context, booking *payment.Payment, operator string) (id, problem string, err error) {
	wrong, err := s.Refunds.ToUndo(ctx, booking)
	if err != nil {
		return "", "", err
	}
	draw, problem, err := wrong.ReserveUndo(ctx)
	if problem != "" || err != nil {
		return "", problem, err
	}
	if err := s.unbook(ctx, wrong, draw, operator); err != nil {
		return "", "", err
	}
	if err := s.judgeUndone(ctx, wrong.Returned); err != nil {
		return "", "", err
	}
	return draw.TransferID, "", nil
}

// endTakenBack makes room for a return that an operator has confirmed, moved here or found on a statement, and returns the payment as it is
// then.
func (s Service) endTakenBack(ctx context.Context, p *payment.Payment) (*payment.Payment, error) {
	l, err := s.Refunds.Lineage(ctx, p)
	if err != nil {
		return nil, err
	}
	entries := l.TakenBack()
	for _, entry := range entries {
		if err := s.note(ctx, p, entry); err != nil {
			return nil, err
		}
	}
	return payment.WithReturns(p, entries), nil
}

// unbook undoes a wrong booking, and takes the return from the payment that it was booked on.
func (s Service) unbook(ctx context.Context, wrong refund.WrongBooking, draw payment.Refund, operator string) error {
	terms := payment.UnbookingTerms(wrong.Original, draw, wrong.Relink)
	terms.CreatedBy, terms.TimeoutMillis = operator, wrong.Original.Terms.TimeoutMillis
	key := sdk.OnceKey{Tenant: terms.Tenant, API: journal.APITransfer, Key: terms.TransactionID}
	if err := intake.Return(ctx, s.Engine, key, terms); err != nil {
		return err
	}
	if moved, isBooked := payment.MovedReturn(wrong.Returned, terms); isBooked {
		if err := s.note(ctx, wrong.Returned, moved); err != nil {
			return err
		}
	}
	return s.Reinstated(ctx, wrong.Returned)
}
