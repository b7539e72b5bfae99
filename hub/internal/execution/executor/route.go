package executor

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// lookUp looks up a leg at its place. A payee with several rails is looked up on each in turn, because a prefix only suggests the
// operator of a number. A rail that is merely busy is not passed over, and the leg is rejected only if every rail rejects it.
func (d *delivery) lookUp(ctx context.Context, l payment.Leg) lookedUp {
	hasArrived := l.OnRail() && d.payment.State(&l) == payment.LegDone
	if hasArrived || l.InJournal() {
		return lookedUp{Result: rail.Result{State: rail.Done}}
	}
	if l.ID != payment.PayeeLeg || len(d.payment.Terms.Route) == 0 {
		return d.placeAt(l.Place).lookUp(ctx, &l)
	}
	last := lookedUp{Result: rail.Result{State: rail.Rejected}}
	payout := gate.Call{Effect: gate.Begin, Kind: string(payment.Payout), Amount: l.Amount}
	for _, l.Rail = range fittingFirst(ctx, d, &l) {
		earlierMayRecover := last.State != rail.Rejected
		if earlierMayRecover && d.gateOf(l.Place).Hinders(payout) { // no money is held while the lookup waits
			continue
		}
		answer := d.placeAt(l.Place).lookUp(ctx, &l)
		if answer.State == rail.Done || answer.pending > 0 || answer.Busy {
			answer.Rail = l.Rail
			return answer
		}
		if last.State == rail.Rejected {
			last = answer
		}
	}
	return last
}

// applyLimits counts a payment whose parties were found against its payer's limits, and rejects the lookup if it does not fit.
func (d *delivery) applyLimits(ctx context.Context, lookup *payment.Lookup) (err error) {
	payer := d.payment.Leg(payment.PayerLeg)
	if !isLimited(d) || lookup.Rejection != nil || d.payment.Flow.Ended {
		return nil
	}
	attributes, isNew := lookup.AccountAttributes[payment.PayerLeg]
	if !isNew { // An earlier lookup has checked that leg.
		attributes = d.payment.Lookups.AccountAttributes[payment.PayerLeg]
	}
	account := cmp.Or(payer.Account, lookup.Legs[payment.PayerLeg].Account)
	lookup.Rejection, err = d.Limits(ctx, d.payment, payment.Spender{Account: account, Attributes: attributes})
	return err
}

func isLimited(d *delivery) bool {
	t := &d.payment.Terms
	hasGrant := t.Start != nil && t.Start.Grant.Process != ""
	return d.Limits != nil && (hasGrant || t.Meets(payment.PayerLimits))
}

// recoverClaim counts a recovered payment against its payer's limits, in the periods in which the old cluster accepted it. It has
// passed them once, so it goes on even if it no longer fits.
func recoverClaim(ctx context.Context, d *delivery) error {
	original := *d.payment
	original.History.AcceptedAt = original.Restore.FirstAcceptedAt
	if !isLimited(d) || original.History.AcceptedAt == 0 || original.Failure != nil {
		return nil
	}
	_, err := d.Limits(ctx, &original, payment.Spender{
		Account: original.Leg(payment.PayerLeg).PartyAccount(), Attributes: original.Lookups.AccountAttributes[payment.PayerLeg],
	})
	return err
}
