package payments

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Recovery is the request of [Kinds.RecoverReceivable].
type Recovery struct {
	LegOrder
	Account string `json:"account"`
	// From is a payment whose money is in suspense, and stands in place of Account. A statement's row becomes one when it is credited.
	From string `json:"from"`
}

// RecoverReceivable debits an account for a receivable, or takes money from suspense for it.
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
			if r.Account != "" || r.From != "" {
				return nil, nil
			}
			return []string{"account"}, nil
		},
		Outline: func(ctx context.Context, r Recovery) (action.Plan, error) {
			d, err := k.findOwed(ctx, r.LegOrder)
			if err != nil {
				return action.Plan{}, err
			}
			return d.outline()
		},
	}
}

func (k *Kinds) planRecovery(ctx context.Context, _ action.Caller, r Recovery) (action.Plan, error) {
	if r.From != "" {
		return k.planRecoveryFromSuspense(ctx, r)
	}
	if err := checkAccount(r.Account); err != nil {
		return action.Plan{}, err
	}
	d, err := k.findOwed(ctx, r.LegOrder)
	if err != nil {
		return action.Plan{}, err
	}
	if r.Account == k.Suspense(d.leg.Tenant, d.amount.Currency) {
		return action.Plan{}, action.Conflict("give that money's payment as from", "the suspense account has the money of other payments")
	}
	role := k.Intake.RoleAt(d.leg.Tenant, r.Account, payment.RolePayer)
	debit := k.accountLeg(d.leg.Tenant, role, r.Account)
	source, err := k.findOwnMoney(ctx, d, r.Account)
	if source == nil {
		return d.plan(r.Reason, debit), err
	}
	return d.planFrom(r, source, debit), nil
}

// findOwnMoney returns the payment by which an account holds the very money that a receivable without a debtor lacks, or nil. A recovery
// from that account must draw on it, or a correction could take the same money again.
func (k *Kinds) findOwnMoney(ctx context.Context, d drawn, account string) (*lineage.Lineage, error) {
	var seen []string
	for p := d.Payment; d.leg.Debtor == ""; {
		id := cmp.Or(p.Terms.RefundOf, p.Terms.ReturnOf, p.Terms.StartedBy())
		hadDebtor := p.Leg(payment.PayeeLeg).Debtor != "" // An undone recovery has opened the receivable, whose money was drawn already.
		if id == "" || hadDebtor || slices.Contains(seen, id) {
			break
		}
		earlier, err := k.Intake.Refunds().FindReceived(ctx, d.leg.Tenant, id)
		if errors.Is(err, refund.ErrNoLegs) {
			break
		}
		if err != nil {
			return nil, err
		}
		l, err := earlier.Lineage(ctx)
		if err != nil {
			return nil, err
		}
		if h, holds := l.HolderAt(d.leg.Tenant, account); holds && h.Credit.Amount.Currency == d.amount.Currency {
			return h.Lineage, nil
		}
		p, seen = l.Payment, append(seen, id)
	}
	return nil, nil
}

// planFrom plans a recovery that draws on the payee's credit of another payment.
func (d drawn) planFrom(r Recovery, source *lineage.Lineage, debit payment.Leg) action.Plan {
	if left := source.Leg(payment.PayeeLeg).Free; r.Amount == "" && left.IsPositive() { // Otherwise the effect says that nothing is left.
		d.amount.Minor = min(d.amount.Minor, left.Minor)
	}
	plan := d.plan(r.Reason, debit)
	plan.Details.Reference = source.ID()
	return plan
}

func (k *Kinds) planRecoveryFromSuspense(ctx context.Context, r Recovery) (action.Plan, error) {
	if r.Account != "" || r.ByHand {
		return action.Plan{}, action.Invalid("from stands in place of account and byHand")
	}
	d, err := k.findOwed(ctx, r.LegOrder)
	if err != nil {
		return action.Plan{}, err
	}
	source, err := k.findSuspended(ctx, r.From, d.leg)
	if err != nil {
		return action.Plan{}, err
	}
	return d.planFrom(r, source.Lineage, *source.Payment.Leg(payment.PayeeLeg)), nil
}

// findSuspended returns the money of a payment whose payee's credit is in suspense, and can pay a receivable.
func (k *Kinds) findSuspended(ctx context.Context, id string, owed *payment.Leg) (funds, error) {
	t, err := Find(ctx, k.Store, id)
	if err != nil {
		return funds{}, err
	}
	canPay := func(l *payment.Leg) bool {
		return l.ID == payment.PayeeLeg && l.Tenant == owed.Tenant && l.Amount.Currency == owed.Amount.Currency
	}
	if t.Payment == nil || !slices.ContainsFunc(lineage.InSuspense(t.Payment), canPay) {
		return funds{}, action.Conflict("see payhub payment suspense", "the payment %s has no %s in the tenant's suspense account",
			t.TransactionID, owed.Amount.Currency)
	}
	return k.fundsOf(ctx, t.Payment)
}

// checkSource rejects a recovery that needs more than its source has left.
func (d drawn) checkSource() (err error) {
	if d.source.Lineage != nil {
		_, err = d.source.plan(lineage.Request{Kind: lineage.Recovery, Leg: payment.PayeeLeg, Amount: d.amount})
	}
	return err
}

// findOwed resolves an order on a receivable. It rejects one while a collection is unresolved, since that decides what is still owed.
func (k *Kinds) findOwed(ctx context.Context, r LegOrder) (drawn, error) {
	d, err := k.findDrawn(ctx, r, func(l *lineage.Lineage) (first *payment.Leg) {
		for _, owed := range payment.Receivables(l.Payment) {
			if l.Leg(owed.ID).Held.IsPositive() {
				return owed
			}
			first = cmp.Or(first, owed)
		}
		return first
	})
	if err != nil {
		return d, err
	}
	if !d.leg.IsReceivable() {
		return d, action.Conflict(hintWhereabouts, "the leg %s is no receivable", d.leg.ID)
	}
	for _, draw := range d.Select(lineage.Draw.Unresolved) {
		if draw.Leg == d.leg.ID {
			return d, action.Conflict("wait for it, or decide it", "the payment %s is recovering some of the receivable", draw.TransferID)
		}
	}
	return d, nil
}
