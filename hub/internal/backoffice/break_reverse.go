package backoffice

import (
	"context"
	"fmt"
	"net/http"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/reconcile"
)

// reverseBookings serves POST /api/v1/breaks/reverse. Like a booking, a reversal always needs an approval.
func (a *bookingAPI) reverseBookings(r *request) (any, error) {
	var body breakSelection
	if err := r.read(&body); err != nil {
		return nil, err
	}
	cases, err := a.selected(r.Context(), body)
	if err != nil {
		return nil, err
	}
	if err := a.checkFormat(r.Context()); err != nil {
		return nil, err
	}
	p, rule := plan{kind: contract.ActionBook, reason: body.Reason, approval: true}, ""
	for _, c := range cases {
		reversal, problem, err := reconcile.PlanReversal(r.Context(), a.reconciler, c.Tenant, c.ID)
		if err != nil {
			return nil, err
		}
		if problem != "" {
			return nil, refuse(http.StatusConflict, "see payhub break show "+c.ID, "the break cannot be reversed: %s", problem)
		}
		if reversal.Rule != nil {
			rule = ", as does each row that its rule has booked"
		}
		p.targets = append(p.targets, contract.ActionTarget{Tenant: c.Tenant, Break: c.ID, Booking: &reversal})
	}
	p.effect = fmt.Sprintf("no customer's money moves: the booking is undone, and its difference opens as a new break%s", rule)
	return a.perform(r, p)
}

// reverse checks an approved reversal again. The store applies it when it gets the result, once for each break.
func (a *bookingAPI) reverse(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	if t.Break == action.Targets[0].Break {
		if err := a.reconciler.CatchUp(ctx); err != nil {
			return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
		}
	}
	switch _, problem, err := reconcile.PlanReversal(ctx, a.reconciler, t.Tenant, t.Break); {
	case err != nil:
		return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
	case problem != "":
		return failed("nothing is reversed: %s", problem), nil
	}
	a.reconciler.ExpectBooking()
	return succeeded("the %s is reversed", t.Booking.Reverses), nil
}
