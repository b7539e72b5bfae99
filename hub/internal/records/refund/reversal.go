package refund

import (
	"context"

	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Reversal is a reservation for a rail's reversal of a collection.
type Reversal struct {
	payment.Refund
	// From is the payment that has the money: the collection, or the one by which a refund from suspense came back.
	From *payment.Payment
}

// ReserveReversal reserves a rail's reversal of a collection, from the same amount as the payment's refunds and assignments. If the
// reversal must move no money, it returns a booking with a state instead. follows is as in [lineage.ReversalRequest].
func (s *Service) ReserveReversal(
	ctx context.Context, original *payment.Payment, r payment.Return, id string, follows bool,
) (reserved Reversal, booking payment.Booking, err error) {
	b, err := s.OfRecorded(ctx, original)
	if err != nil {
		return reserved, booking, err
	}
	if err := restored.Check(ctx, s.engine, b.madeAt); err != nil { // it may be a refund of our own that the backup lacks
		return reserved, booking, err
	}
	reserved.From = original
	request := lineage.ReversalRequest{ID: id, Report: r, Follows: follows, AwaitsUnsent: b.AwaitsUnsent()}
	err = b.update(ctx, func() error {
		if own := b.find(id); own != nil && !own.freed {
			reserved.Refund = own.Refund
			return nil
		}
		l, err := b.recount(ctx, id)
		if err != nil {
			return err
		}
		reserved.Refund, booking, err = l.PlanReversal(request, lineage.Policy{IsLoan: amscall.IsLoan})
		if booking.State != "" || err != nil {
			return err
		}
		return b.putFollowing(ctx, reserved.Refund)
	})
	if err != nil || booking.State != payment.ReturnOpen || follows {
		return reserved, booking, err
	}
	return s.reserveFromReturnedRefund(ctx, b, r, id, booking)
}

// AwaitsUnsent is as in [lineage.ReversalRequest]. A refund that waits for its rail may be unable to read an expired original.
func (b *Book) AwaitsUnsent() bool { return !b.expired }
