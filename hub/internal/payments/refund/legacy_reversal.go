package refund

import (
	"context"

	"github.com/payhub/payhub/internal/payment"
)

// reserveFromReturnedRefund is for a cluster below data format 6, where a reversal can draw on only one payment.
func (s *Service) reserveFromReturnedRefund(
	ctx context.Context, b *Book, r payment.Return, id string, booking payment.Booking,
) (reserved Reversal, _ payment.Booking, _ error) {
	items, err := b.returnedRefunds(ctx)
	for _, item := range items {
		if other, obstacle, err := s.ReserveReversal(ctx, item, r, id, false); err != nil || obstacle.State == "" {
			return other, obstacle, err
		}
		booking.Problem += ". A refund has come back as the payment " + item.Terms.TransactionID
	}
	if len(items) > 0 {
		booking.Problem += ". Report the reversal in parts that each fit one payment: " +
			"the largest first, under its own id, then the rest under new ids. Then dismiss this"
	}
	return reserved, booking, err
}
