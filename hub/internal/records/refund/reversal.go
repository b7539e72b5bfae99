package refund

import (
	"context"

	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// ReserveReversal reserves a rail's reversal of a collection, from the same amount as the payment's refunds and assignments. If the
// reversal must move no money, it returns a booking with a state instead.
func (s *Service) ReserveReversal(
	ctx context.Context, original *payment.Payment, r payment.Return, id string,
) (reserved payment.Refund, booking payment.Booking, err error) {
	b, err := s.OfRecorded(ctx, original)
	if err != nil {
		return reserved, booking, err
	}
	if err := restored.Check(ctx, s.engine, b.madeAt); err != nil { // it may be a refund of our own that the backup lacks
		return reserved, booking, err
	}
	request := lineage.ReversalRequest{ID: id, Report: r, AwaitsUnsent: b.AwaitsUnsent()}
	err = b.update(ctx, func() error {
		if own := b.find(id); own != nil && !own.freed {
			reserved = own.Refund
			return nil
		}
		l, err := b.recount(ctx, id)
		if err != nil {
			return err
		}
		reserved, booking, err = l.PlanReversal(request, lineage.Policy{IsLoan: amscall.IsLoan})
		if booking.State != "" || err != nil {
			return err
		}
		return b.putFollowing(ctx, reserved)
	})
	return reserved, booking, err
}

// AwaitsUnsent is as in [lineage.ReversalRequest]. A refund that waits for its rail may be unable to read an expired original.
func (b *Book) AwaitsUnsent() bool { return b.IsInEngine() }

// IsInEngine reports whether the engine still has the payment's own journal.
func (b *Book) IsInEngine() bool { return !b.expired }
