package executor

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// lookUp looks up a leg at its place. A payee with several rails is looked up on each in turn, because a prefix only suggests the
// operator of a number. A rail that is merely busy is not passed over, and the leg is rejected only if every rail rejects it.
func (d *delivery) lookUp(ctx context.Context, l payment.Leg) lookedUp {
	if l.OnRail() && d.payment.State(&l) == payment.LegDone { // its money has arrived
		return lookedUp{Result: rail.Result{State: rail.Done}}
	}
	if l.ID != payment.PayeeLeg || len(d.payment.Terms.Route) == 0 {
		return d.placeAt(l.Place).lookUp(ctx, &l)
	}
	last := lookedUp{Result: rail.Result{State: rail.Rejected}}
	for _, l.Rail = range d.payment.Terms.Route {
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
	exempt := payer.OnRail() || d.payment.Terms.Refund != nil
	if d.Limits == nil || lookup.Rejection != nil || exempt {
		return nil
	}
	account := cmp.Or(payer.Account, lookup.Legs[payment.PayerLeg].Account)
	lookup.Rejection, err = d.Limits(ctx, d.payment, account)
	return err
}
