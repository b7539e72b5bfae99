package returns

import (
	"context"
	"errors"

	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/payment"
)

// findByReceipt matches a report without an id to the return that an operator has booked under its receipt. If that booking is on
// another payment, the return opens here under the operator's id, so that it can be moved. The state is empty if there is no booking.
func (s Service) findByReceipt(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	if r.ID != "" || r.Receipt == "" || r.Confirmed {
		return payment.Booking{}, nil
	}
	named, matched := r, payment.Booking{State: payment.ReturnMatched}
	named.ID, named.Receipt = r.Receipt, ""
	switch known := payment.FindReturn(p, named); {
	case known == nil:
	case known.State == payment.ReturnBooked:
		return matched, nil
	case len(known.Undone) > 0: // The rail's word opens that one again.
		return matched, s.note(ctx, p, named)
	}
	wrong, err := s.Refunds.FindWrongBooking(ctx, p, named)
	if errors.Is(err, refund.ErrNoWrongBooking) {
		return payment.Booking{}, nil
	}
	if err != nil {
		return payment.Booking{}, err
	}
	// A bank may give one reference to all returns of an entry, so another amount is another return.
	if payment.RailLeg(wrong.Original).Amount != r.Amount {
		return payment.Booking{}, nil
	}
	named.Booking = bookedElsewhere(wrong.Relink.Booking)
	return matched, s.noteOpen(ctx, p, named)
}

func bookedElsewhere(booking string) payment.Booking {
	return payment.OpenReturn("the return %s has the same id, and belongs to another payment or has another amount. "+
		"If it was booked on the wrong payment, report it here with relink", booking)
}
