package refund

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// LeftSuspense reports whether assignments, refunds and reversals have taken all of the payee's money out of suspense. The payment's
// own journal has only their reservations.
func (s *Service) LeftSuspense(ctx context.Context, p *payment.Payment) (bool, error) {
	book, err := s.OfRecorded(ctx, p)
	if err != nil {
		return false, err
	}
	exits, err := book.List(ctx)
	if err != nil {
		return false, err
	}
	held := p.Leg(payment.PayeeLeg)
	remaining := held.Amount.Minor
	for _, exit := range exits {
		if exit.transfer == nil || exit.Status.State != contract.Committed {
			continue
		}
		// A tenant's flow may have paid a refund from another account.
		if debit := exit.transfer.Leg(payment.PayerLeg); debit != nil && debit.Account == held.Account {
			remaining -= debit.Amount.Minor
		}
	}
	return remaining <= 0, nil
}
