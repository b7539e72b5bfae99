package refund

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/flows/contract"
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

// ToUndo returns the booking as a draw undoes it. A receivable that the draw cancels has no debtor to credit.
func (w WrongBooking) ToUndo(draw payment.Refund) *payment.Payment {
	booking := *w.Original
	booking.Legs = slices.Clone(booking.Legs)
	cancelled := booking.Leg(draw.Leg)
	if cancelled.IsReceivable() {
		cancelled.Debtor, cancelled.DivertedFrom = "", ""
	}
	return &booking
}

// cancelDebt returns the draw that cancels a receivable of which nothing is paid, or else the given one. A credit would give its debtor
// money that it has never paid, and the hub collects nothing from a loan.
func (w WrongBooking) cancelDebt(draw payment.Refund, others []payment.Refund) payment.Refund {
	booking := w.Original
	if own := w.find(draw.TransactionID); own != nil && !own.freed && own.Leg == draw.Leg || booking.Leg(draw.Leg).IsReceivable() {
		return draw
	}
	for _, owed := range payment.Receivables(booking) {
		if payment.Left(owed, others) == owed.Amount {
			return payment.HoldingOf(booking, owed, owed.Amount.Minor).Draw(booking.Terms.Owner(), draw.TransactionID)
		}
	}
	return draw
}

// RebookingID returns the id of the payment that books the return anew.
func (w WrongBooking) RebookingID() string { return followingID("rebook", w.Relink.Booking) }

func followingID(step, booking string) string {
	return uuid.NewSHA1(uuid.Nil, []byte(step+"\x00"+booking)).String()
}

// ErrNoWrongBooking means that no other payment has a booking of a return.
var ErrNoWrongBooking = errors.New("no other payment has a return with this id")

// FindWrongBooking returns the booking from which a return must move to its payment p. It returns the same one after that has begun.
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
		if b.Original.Terms.ReturnOf != p.Terms.TransactionID {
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
	w := WrongBooking{Book: wrong, Relink: payment.Relink{ReturnID: r.ID, Booking: terms.TransactionID, To: p.Terms.TransactionID}}
	w.Returned, err = s.WithLateReturns(ctx, returned.Original)
	return w, err
}

// Plan returns the reservation of the payment that undoes the booking, or why the return cannot move to p.
func (w WrongBooking) Plan(ctx context.Context, p *payment.Payment, r payment.Return) (draw payment.Refund, problem string, err error) {
	booking, id := w.Original, w.Relink.Booking
	atRail, isReversal := payment.RailLeg(booking), p.Operation(r.Operation).Kind == payment.Collect
	draw, isSingle := payment.UnbookingDraw(booking, followingID("unbook", id))
	isRecorded := slices.ContainsFunc(w.Returned.Returns, func(known payment.Return) bool { return known.TransactionID == id })
	switch state := booking.Status().State; {
	case state != contract.Committed:
		return draw, fmt.Sprintf("its booking %s is %s", id, state), nil
	case !isRecorded: // It would be recorded after the move, and that payment would read as returned again.
		return draw, "its booking " + id + " is not finished", nil
	case atRail.Amount != r.Amount:
		return draw, fmt.Sprintf("its booking %s has the amount %s", id, atRail.Amount), nil
	case isReversal != (atRail.Side == payment.Credit):
		return draw, "its booking " + id + " has moved money in the other direction", nil
	case !isSingle:
		return draw, "its booking " + id + " has several receivables without a debtor: recover them or write them off", nil
	}
	states, err := w.all(ctx)
	if err != nil {
		return draw, "", err
	}
	var others []payment.Refund
	for _, other := range drawsOf(states) {
		if other.TransactionID != draw.TransactionID {
			others = append(others, other)
		}
	}
	draw = w.cancelDebt(draw, others)
	if payment.Left(booking.Leg(draw.Leg), others) != draw.Amount {
		return draw, "other payments have drawn on its booking " + id + ": undo those first", nil
	}
	return draw, "", nil
}

// Reserve reserves the draw of [WrongBooking.Plan], once.
func (w WrongBooking) Reserve(ctx context.Context, p *payment.Payment, r payment.Return) (draw payment.Refund, problem string, err error) {
	err = w.update(ctx, func() error {
		if draw, problem, err = w.Plan(ctx, p, r); problem != "" || err != nil {
			return err
		}
		if own := w.find(draw.TransactionID); own != nil && !own.freed {
			return nil
		}
		return w.put(ctx, entryReserved, draw)
	})
	return draw, problem, err
}

// TakenBack returns the entries that end those returns of a payout whose credit corrections have given back to the rail's position. A
// return that was also booked on a wrong payment was credited twice, and can move here once its own credit is taken back.
func (s *Service) TakenBack(ctx context.Context, p *payment.Payment) (entries []payment.Return, err error) {
	for _, r := range p.Returns {
		if r.State != payment.ReturnBooked {
			continue
		}
		booking, err := s.FindReceived(ctx, p.Terms.Owner(), r.TransactionID)
		if errors.Is(err, ErrNoLegs) {
			continue
		}
		if err != nil {
			return nil, err
		}
		correction, err := booking.correctionToPosition(ctx)
		if err != nil {
			return nil, err
		}
		if correction != "" {
			r.State, r.MovedTo = payment.ReturnMatched, correction
			entries = append(entries, r)
		}
	}
	return entries, nil
}

// correctionToPosition returns the id of the correction that has taken all of the payee's credit to a rail's position, or "".
func (b *Book) correctionToPosition(ctx context.Context) (string, error) {
	draws, err := b.DrawsOnLeg(ctx, payment.PayeeLeg)
	if err != nil {
		return "", err
	}
	for _, draw := range draws {
		if draw.Status.State != contract.Committed || draw.Amount != b.Original.Leg(payment.PayeeLeg).Amount {
			continue
		}
		isUndone := len(draw.transfer.Remainder.Draws) > 0
		if draw.transfer.Leg(payment.PayeeLeg).Role == payment.RolePosition && !isUndone {
			return draw.TransferID, nil
		}
	}
	return "", nil
}
