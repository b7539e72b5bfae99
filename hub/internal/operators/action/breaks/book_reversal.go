package breaks

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/operators/action"
)

// planReversal plans the reversal of bookings. Like a booking, it always needs an approval.
func (k *Kinds) planReversal(ctx context.Context, r Selection) (plan action.Plan, err error) {
	cases, err := k.selected(ctx, r)
	if err != nil {
		return plan, err
	}
	if err := k.checkFormat(ctx); err != nil {
		return plan, err
	}
	if cases, err = k.withWholeSets(ctx, cases); err != nil {
		return plan, err
	}
	plan = action.Plan{Reason: r.Reason, Approval: true}
	for _, c := range cases {
		reversal, problem, err := reconcile.PlanReversal(ctx, k.Reconciler, c.Tenant, c.ID)
		if err != nil {
			return plan, err
		}
		if problem != "" {
			return plan, action.Conflict("see payhub break show "+c.ID, "the break cannot be reversed: %s", problem)
		}
		plan.Targets = append(plan.Targets, contract.ActionTarget{Tenant: c.Tenant, Break: c.ID, Booking: &reversal})
	}
	return plan, nil
}

func reversalEffect(a contract.OperatorAction) action.Effect {
	e := action.Describe("no customer's money moves: the booking is undone, and its difference opens as a new break")
	if slices.ContainsFunc(a.Targets, func(t contract.ActionTarget) bool { return t.Booking.Rule != nil }) {
		e.Warn(contract.EffectWarning{Code: "rule"}, ", as does each row that its rule has booked")
	}
	return e
}

// reverse checks an approved reversal again. The store applies it when it gets the result, once for each break.
func (k *Kinds) reverse(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	if t.Break == a.Targets[0].Break {
		if err := k.Reconciler.CatchUp(ctx); err != nil {
			return contract.ActionItem{}, action.Retry(err)
		}
	}
	switch _, problem, err := reconcile.PlanReversal(ctx, k.Reconciler, t.Tenant, t.Break); {
	case err != nil:
		return contract.ActionItem{}, action.Retry(err)
	case problem != "":
		return action.Failed("nothing is reversed: %s", problem), nil
	}
	if t.Booking.Reverses == contract.BookMatch {
		if err := k.passMatch(ctx, a, t); err != nil {
			return contract.ActionItem{}, err
		}
	}
	k.Reconciler.ExpectBooking()
	return action.Succeeded("the %s is reversed", t.Booking.Reverses), nil
}
