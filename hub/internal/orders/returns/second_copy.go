package returns

import (
	"cmp"
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/execution/submission"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// findSecondCopy opens a return that may undo only the second execution of a payout, because the payee then keeps the first. The state
// is empty for any other return, and for one that an operator has reported.
func (s Service) findSecondCopy(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	const advice = "so the payee may still have the money. If the payer is owed it, report the return with the id %s. Then dismiss this"
	payout, id := p.Operation(r.Operation), cmp.Or(r.ID, rail.ReturnReference(r.Operation))
	if payout.Kind != payment.Payout || r.By != "" {
		return payment.Booking{}, nil
	}
	view, err := s.Engine.Lookup(ctx, entry.KeyOf(p.Terms))
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return payment.Booking{}, err
	}
	if reason := submission.WhyReturnWaits(payout, r, view.Journal); reason != "" {
		return payment.OpenReturn("%s, "+advice, reason, id), nil
	}
	return payment.Booking{}, nil
}
