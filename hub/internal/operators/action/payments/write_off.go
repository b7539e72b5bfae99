package payments

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// WriteOff closes a receivable at the tenant's own cost.
func (k *Kinds) WriteOff() action.Kind[LegOrder] {
	return action.Kind[LegOrder]{
		Rules: action.Rules{
			Name: contract.ActionWriteOff, Needs: auth.Money, Approval: action.Always, Restore: action.WithItsPayment, Moves: action.Money,
		},
		Plan: func(ctx context.Context, _ action.Caller, r LegOrder) (action.Plan, error) {
			d, err := k.findOwed(ctx, r)
			if err != nil {
				return action.Plan{}, err
			}
			return d.plan(r.Reason, payment.JournalLeg(d.leg.Tenant, payment.RoleWriteOff, "")), nil
		},
		Effect: k.drawEffect,
		Run:    k.runDraw,
	}
}
