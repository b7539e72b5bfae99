package returns

import (
	"cmp"
	"context"
	"slices"

	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
)

// giveFeesBack gives the payer of a rejected payout all else that the payout has cost it, as a rejection in time would have. It is
// idempotent.
func (s Service) giveFeesBack(ctx context.Context, p *payment.Payment, r payment.Return) error {
	payer, payee := p.Leg(payment.PayerLeg), p.Leg(payment.PayeeLeg)
	if !payee.OnRail() || r.Amount != payee.Amount || len(p.Legs) == 2 {
		return nil
	}
	isOtherAttempt := func(o *payment.Operation) bool {
		return o.Kind == payment.Payout && o.State == payment.Done && o.Reference != r.Operation
	}
	if slices.ContainsFunc(p.Operations, isOtherAttempt) { // Another rail has paid it.
		return nil
	}
	book, err := s.Refunds.OfRecorded(ctx, p)
	if err != nil {
		return err
	}
	l, err := book.Lineage(ctx)
	if err != nil {
		return err
	}
	for _, fee := range p.Legs {
		if !payment.IsHolding(p, &fee) || fee.Tenant != payer.Tenant || fee.Amount.Currency != payer.Amount.Currency {
			continue
		}
		back := intake.Correction{
			Key: "leg " + fee.ID + " of the rejected " + l.ID(), Leg: fee.ID, Amount: l.Leg(fee.ID).Free, Other: payment.BackToPayer(p),
			Due: true, By: cmp.Or(r.By, payment.CreatedByRail(payee.Rail)),
		}
		if _, _, err := intake.Recover(ctx, s.Engine, book, back); err != nil {
			return err
		}
	}
	return nil
}
