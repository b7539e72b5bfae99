package refund

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Lacking returns the part of a late refund that the other draws on its original have taken from suspense.
func (s *Service) Lacking(ctx context.Context, transfer payment.Terms) (money.Amount, error) {
	b, err := s.originalOf(ctx, transfer)
	if errors.Is(err, ErrNoLegs) { // Nothing tells what is left.
		return money.Amount{}, nil
	}
	if err != nil {
		return money.Amount{}, err
	}
	states, err := b.all(ctx)
	others := slices.DeleteFunc(states, func(draw State) bool { return draw.TransactionID == transfer.Refund.TransactionID })
	left := payment.Left(b.Original.Leg(payment.PayeeLeg), drawsOf(others))
	return money.Amount{Minor: max(transfer.Refund.Parts[payment.PayeeLeg]-left.Minor, 0), Currency: left.Currency}, err
}
