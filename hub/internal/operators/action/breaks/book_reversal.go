package breaks

import (
	"context"
	"fmt"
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
	if k.Reconciler == nil {
		return plan, ErrCannotReconcile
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

func (k *Kinds) reversalEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	moves := "no customer's money moves"
	if slices.ContainsFunc(a.Targets, reversesDebit) {
		moves = "the debited account gets its money back, as a return that expects no row"
	}
	e := action.Describe("%s: the booking is undone, and its difference opens as a new break", moves)
	if slices.ContainsFunc(a.Targets, func(t contract.ActionTarget) bool { return t.Booking.Rule != nil }) {
		e.Warn(contract.EffectWarning{Code: "rule"}, ", as does each row that its rule has booked")
	}
	for _, t := range a.Targets {
		if set := t.Booking.Set; set != nil && set.Charge != "" {
			e.Sentence += fmt.Sprintf("; the journal takes back the provider's charge of %s %s", set.Charge, t.Booking.Amount.Currency)
		}
		if !reversesDebit(t) {
			continue
		}
		if err := k.addDebitReversal(ctx, &e, t); err != nil {
			return e, err
		}
	}
	return e, nil
}

func reversesDebit(t contract.ActionTarget) bool { return t.Booking.Reverses == contract.BookDebit }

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
	if reversesDebit(t) {
		if item, err := k.reverseDebit(ctx, a, t); err != nil || !item.Done {
			return item, err
		}
	}
	k.Reconciler.ExpectBooking()
	return action.Succeeded("the %s is reversed", t.Booking.Reverses), nil
}
