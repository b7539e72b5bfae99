package payments

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/action"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// Recovery is the request of [Kinds.RecoverReceivable].
type Recovery struct {
	LegOrder
	Account string `json:"account"`
}

// RecoverReceivable debits an account for a receivable.
func (k *Kinds) RecoverReceivable() action.Kind[Recovery] {
	return action.Kind[Recovery]{
		Rules: action.Rules{
			Name: contract.ActionRecoverReceivable, Needs: auth.Money, Approval: action.Always, Restore: action.WithItsPayment,
			Moves: action.Money,
		},
		Plan:   k.planRecovery,
		Effect: k.drawEffect,
		Run:    k.runDraw,
		Inputs: func(_ context.Context, r Recovery) ([]string, error) {
			if r.Account != "" {
				return nil, nil
			}
			return []string{"account"}, nil
		},
		Outline: func(ctx context.Context, r Recovery) (action.Plan, error) {
			d, err := k.findOwed(ctx, r.LegOrder)
			if err != nil {
				return action.Plan{}, err
			}
			return d.outline(ctx)
		},
	}
}

func (k *Kinds) planRecovery(ctx context.Context, _ action.Caller, r Recovery) (action.Plan, error) {
	if err := checkAccount(r.Account); err != nil {
		return action.Plan{}, err
	}
	d, err := k.findOwed(ctx, r.LegOrder)
	if err != nil {
		return action.Plan{}, err
	}
	if r.Account == k.Suspense(d.leg.Tenant, d.amount.Currency) {
		return action.Plan{}, action.Conflict("assign the money to the debtor first", "the suspense account has the money of other payments")
	}
	return d.plan(r.Reason, k.accountLeg(d.leg.Tenant, payment.RolePayer, r.Account)), nil
}

// findOwed resolves an order on a receivable. It rejects one while a collection is unresolved, since that decides what is still owed.
func (k *Kinds) findOwed(ctx context.Context, r LegOrder) (drawn, error) {
	d, err := k.findDrawn(ctx, r, func(p *payment.Payment) *payment.Leg {
		if owed := payment.Receivables(p); len(owed) > 0 {
			return owed[0]
		}
		return nil
	})
	if err != nil {
		return d, err
	}
	if !d.leg.IsReceivable() {
		return d, action.Conflict(hintWhereabouts, "the leg %s is no receivable", d.leg.ID)
	}
	draws, err := d.book.DrawsOnLeg(ctx, d.leg.ID)
	if i := slices.IndexFunc(draws, refund.State.Unresolved); i >= 0 {
		return d, action.Conflict("wait for it, or decide it", "the payment %s is recovering some of the receivable", draws[i].TransferID)
	}
	return d, err
}
