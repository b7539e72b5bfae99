package refund

import (
	"context"
	"slices"

	"github.com/payhub/payhub/internal/payment"
)

// reserveFromReturnedRefund is for a cluster below data format 6, where a reversal can draw on only one payment.
func (s *Service) reserveFromReturnedRefund(
	ctx context.Context, b *Book, r payment.Return, id string, booking payment.Booking,
) (reserved Reversal, _ payment.Booking, _ error) {
	items, err := b.returnedRefunds(ctx)
	items = slices.DeleteFunc(items, func(item *payment.Payment) bool {
		return item.Leg(payment.PayeeLeg).Role != payment.RoleSuspense && item.Terms.KindOrDefault() != payment.KindIncoming
	})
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

// lessReturned counts what the rail has returned of each refund as back with the payee. Money that came back to suspense is an item of
// its own, and a refund from several accounts is not divided again, so those count whole.
func (b *Book) lessReturned(refunds []State) []State {
	refunds = slices.Clone(refunds)
	for i, r := range refunds {
		if b.inSuspense() || r.transfer == nil || r.transfer.Terms.KindOrDefault() != payment.KindRefund {
			continue
		}
		if r.Parts[payment.PayerLeg] == r.Amount.Minor && r.Parts[payment.PayeeLeg] == r.Amount.Minor {
			refunds[i].back = payment.Returned(r.transfer).Minor
		}
	}
	return refunds
}
