package refund

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
)

// BookingID returns the id of the payment that first books a return. It derives from the provider's id, which is so booked once.
func BookingID(p *payment.Payment, r payment.Return) string {
	return uuid.NewSHA1(uuid.Nil, []byte(p.Terms.Owner()+"\x00return\x00"+payment.ReturnKey(p, r))).String()
}

// IsBookedElsewhere reports whether another payment has the booking of an old payment's return. The engine may have forgotten that
// booking's key, and a second one would have its references, and so move no money.
func (s *Service) IsBookedElsewhere(ctx context.Context, p *payment.Payment, r payment.Return) (bool, error) {
	if !s.archive.IsOnlyRecord(time.UnixMilli(p.History.AcceptedAt)) {
		return false, nil
	}
	b, err := s.FindReceived(ctx, p.Terms.Owner(), BookingID(p, r))
	if errors.Is(err, ErrNoLegs) {
		return false, nil
	}
	return err == nil && b.Original.Terms.ReturnOf != p.Terms.TransactionID, err
}

// WrongBooking is the booking of a return on another payment than its own.
type WrongBooking struct {
	// Book is that of the booking, and Returned is the payment that it has made read as returned.
	*Book
	Returned *payment.Payment
	Relink   payment.Relink
}

// RebookingID returns the id of the payment that books the return anew.
func (w WrongBooking) RebookingID() string { return followingID("rebook", w.Relink.Booking) }

func followingID(step, booking string) string {
	return uuid.NewSHA1(uuid.Nil, []byte(step+"\x00"+booking)).String()
}

// ErrNoWrongBooking means that no other payment has a booking of a return.
var ErrNoWrongBooking = errors.New("no other payment of this rail has a return with this id")

// FindWrongBooking returns the booking from which a return must move to its payment p, or its own one that was undone. It returns the
// same one after the move has begun.
func (s *Service) FindWrongBooking(ctx context.Context, p *payment.Payment, r payment.Return) (WrongBooking, error) {
	tenant := p.Terms.Owner()
	var wrong *Book
	for id := BookingID(p, r); ; id = followingID("rebook", id) {
		b, err := s.FindReceived(ctx, tenant, id)
		if errors.Is(err, ErrNoLegs) {
			break
		}
		if err != nil {
			return WrongBooking{}, err
		}
		// The latest booking counts, unless it is the payment's own: the move to it may then be unfinished.
		if b.Original.Terms.ReturnOf != p.Terms.TransactionID || slices.Contains(r.Undone, id) {
			wrong = b
		}
	}
	if wrong == nil {
		return WrongBooking{}, ErrNoWrongBooking
	}
	terms := wrong.Original.Terms
	returned, err := s.FindReceived(ctx, tenant, terms.ReturnOf)
	if err != nil {
		return WrongBooking{}, fmt.Errorf("find the payment %s, on which the return is booked: %w", terms.ReturnOf, err)
	}
	relink := payment.Relink{ReturnID: r.ID, Booking: terms.TransactionID, To: p.Terms.TransactionID}
	hasUndoneIt := func(r payment.Return) bool { return slices.Contains(r.Undone, relink.Booking) }
	relink.Alone = hasUndoneIt(r) || slices.ContainsFunc(returned.Original.Returns, hasUndoneIt)
	return WrongBooking{Book: wrong, Returned: returned.Original, Relink: relink}, nil
}

// Plan returns the reservation of the payment that undoes the booking, or why the return cannot move to p. One that is undone needs none.
func (w WrongBooking) Plan(ctx context.Context, p *payment.Payment, r payment.Return) (draw payment.Refund, problem string, err error) {
	id := w.Relink.Booking
	atRail, isReversal := payment.RailLeg(w.Original), p.Operation(r.Operation).Kind == payment.Collect
	switch {
	case !slices.Contains(payment.EverBooked(w.Returned), id): // It would be recorded after the move, and read as returned again.
		return draw, "its booking " + id + " is not finished", nil
	case isReversal != (atRail.Side == payment.Credit):
		return draw, "its booking " + id + " has moved money in the other direction", nil
	case w.Relink.Alone: // Its money has gone back already.
		return draw, "", nil
	case atRail.Amount != r.Amount:
		return draw, fmt.Sprintf("its booking %s has the amount %s", id, atRail.Amount), nil
	}
	l, err := w.Lineage(ctx)
	if err != nil {
		return draw, "", err
	}
	draw, problem = l.PlanUnbooking(w.UnbookingID())
	return draw, problem, nil
}

// Reserve reserves the draw of [WrongBooking.Plan], once.
func (w WrongBooking) Reserve(ctx context.Context, p *payment.Payment, r payment.Return) (draw payment.Refund, problem string, err error) {
	return w.reserveOnce(ctx, func() (payment.Refund, string, error) { return w.Plan(ctx, p, r) })
}

func (w WrongBooking) reserveOnce(
	ctx context.Context, plan func() (payment.Refund, string, error),
) (draw payment.Refund, problem string, err error) {
	err = w.update(ctx, func() error {
		if draw, problem, err = plan(); problem != "" || draw.TransactionID == "" || err != nil {
			return err
		}
		if own := w.find(draw.TransactionID); own != nil && !own.freed {
			return nil
		}
		return w.putFollowing(ctx, draw)
	})
	return draw, problem, err
}

// Release ends the reservations of an undoing that will not start.
func (w WrongBooking) Release(ctx context.Context, draw payment.Refund) error {
	for _, further := range draw.Further() {
		if err := w.related[further.Of.ID].Free(ctx, draw.TransactionID); err != nil {
			return err
		}
	}
	return w.Free(ctx, draw.TransactionID)
}

// ToUndo returns the booking of a return that an operator wants to undo.
func (s *Service) ToUndo(ctx context.Context, booking *payment.Payment) (WrongBooking, error) {
	t := booking.Terms
	book, err := s.OfRecorded(ctx, booking)
	if err != nil {
		return WrongBooking{}, err
	}
	returned, err := s.FindReceived(ctx, t.Owner(), t.ReturnOf)
	if err != nil {
		return WrongBooking{}, fmt.Errorf("find the payment %s, on which the return is booked: %w", t.ReturnOf, err)
	}
	relink := payment.Relink{ReturnID: payment.ReturnIDOf(t), Booking: t.TransactionID, Alone: true}
	return WrongBooking{Book: book, Returned: returned.Original, Relink: relink}, nil
}

// UnbookingID returns the id of the payment that undoes the booking. An undo and a move share it, so only one of them pays.
func (w WrongBooking) UnbookingID() string { return followingID("unbook", w.Relink.Booking) }

// ReserveUndo reserves an operator's undo, once. An undo that has begun goes on, whatever the rail has reported since.
func (w WrongBooking) ReserveUndo(ctx context.Context) (draw payment.Refund, problem string, err error) {
	if err := restored.CheckReservation(ctx, w.service.engine, w.madeAt); err != nil { // A backup lacks the later draws.
		return draw, "", err
	}
	return w.reserveOnce(ctx, func() (payment.Refund, string, error) {
		if own := w.find(w.UnbookingID()); own != nil && !own.freed {
			return own.Refund, "", nil
		}
		l, err := w.Lineage(ctx)
		if err != nil {
			return payment.Refund{}, "", err
		}
		draw, problem := l.PlanUndo(w.UnbookingID(), w.Returned)
		return draw, problem, nil
	})
}
