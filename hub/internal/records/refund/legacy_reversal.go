package refund

import (
	"context"
	"slices"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// reserveFromReturnedRefund is for a cluster below data format 6, where a reversal can draw on only one payment.
func (s *Service) reserveFromReturnedRefund(
	ctx context.Context, b *Book, r payment.Return, id string, booking payment.Booking,
) (reserved Reversal, _ payment.Booking, _ error) {
	// Until an operator has confirmed the reversal, it may be one of the refunds.
	if !r.Confirmed || b.Original.Leg(payment.PayeeLeg).Role != payment.RoleSuspense {
		return reserved, booking, nil
	}
	l, err := b.Lineage(ctx)
	if err != nil {
		return reserved, booking, err
	}
	items := slices.DeleteFunc(l.CameBack(), func(item *lineage.Lineage) bool {
		return item.Payment.Leg(payment.PayeeLeg).Role != payment.RoleSuspense && item.Payment.Terms.KindOrDefault() != payment.KindIncoming
	})
	for _, item := range items {
		if other, obstacle, err := s.ReserveReversal(ctx, item.Payment, r, id, false); err != nil || obstacle.State == "" {
			return other, obstacle, err
		}
		booking.Problem += ". A refund has come back as the payment " + item.ID()
	}
	if len(items) > 0 {
		booking.Problem += ". Report the reversal in parts that each fit one payment: " +
			"the largest first, under its own id, then the rest under new ids. Then dismiss this"
	}
	return reserved, booking, err
}
