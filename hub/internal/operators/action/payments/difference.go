package payments

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// difference is a break whose row has another amount than its payment.
type difference struct {
	ops.BreakCase
	// booked is what the hub had at the rail when the break was found. surplus is what the row has added to the tenant's float beyond that.
	booked, surplus money.Amount
}

func (k *Kinds) findDifference(ctx context.Context, id string) (d difference, err error) {
	if d.BreakCase, err = ops.NewBreakCases(k.Store).Get(ctx, id); err != nil {
		return d, err
	}
	b := d.Break
	if b.Kind != ops.BreakDifferentAmount || b.Item == nil || b.Item.Direction == "" || b.Item.Currency != b.Currency {
		return d, action.Conflict("see payhub break show "+id, "the break is no difference between the amounts of a row and its payment")
	}
	if d.booked, err = money.Parse(b.Amount, b.Currency); err == nil {
		d.surplus, err = money.ParseSigned(b.Item.Amount, b.Item.Currency)
	}
	return d, err
}

// checkDifference rejects the remedy of a break that something else has explained meanwhile. id may be empty.
func (k *Kinds) checkDifference(ctx context.Context, id string) error {
	if id == "" {
		return nil
	}
	d, err := k.findDifference(ctx, id)
	if err != nil {
		return err
	}
	if d.Booked || d.State == ops.BreakCleared {
		return action.Conflict("see payhub break show "+id, "the break is booked already, or its records agree now")
	}
	t, err := OfInstance(ctx, k.Store, d.Break.InstanceKey)
	if err != nil {
		return err
	}
	f, err := k.fundsOf(ctx, t.Payment)
	if err != nil {
		return err
	}
	if rejection := f.CheckMoved(d.booked); rejection != nil {
		return action.Conflict(hintWhereabouts, "%s", rejection.Reason)
	}
	return nil
}

// planDifference settles a break with the customer, by a correction between that account and the rail's position.
func (k *Kinds) planDifference(ctx context.Context, r Correction) (plan action.Plan, err error) {
	if r.To != "" && r.To != ToAccount || r.Leg != "" || r.Amount != "" {
		return plan, action.Invalid("break stands in place of to, leg and amount")
	}
	if r.To == ToAccount && r.Account == "" {
		return plan, checkAccount(r.Account)
	}
	found, err := k.findDifference(ctx, r.Break)
	if err != nil {
		return plan, err
	}
	t, err := OfInstance(ctx, k.Store, found.Break.InstanceKey)
	if err == nil {
		err = k.checkAdjustable(t)
	}
	if err != nil {
		return plan, err
	}
	instance, o := strconv.FormatInt(t.InstanceKey, 10), payment.Returnable(t.Payment)
	isDeposit := o != nil && o.Kind == payment.Collect
	fits := o != nil && (r.Payment == instance || r.Payment == t.TransactionID)
	if fits {
		r.Payment = instance
	} else if isDeposit && !found.surplus.IsPositive() { // If several payments hold the deposit, the request names one of those.
		if fits, err = k.hasRoot(ctx, r.Payment, t); err != nil {
			return plan, err
		}
	}
	if !fits {
		return plan, action.Conflict("see payhub break show "+found.ID, "the break is not about what this payment has moved at a rail")
	}
	r.Amount, r.Break = strings.TrimPrefix(found.surplus.Decimal(), "-"), ""
	switch {
	case r.Account != "" && !found.surplus.IsPositive():
		return plan, action.Invalid("only money that is credited can go to another account")
	case isDeposit == found.surplus.IsPositive():
		r.Leg = o.Leg
		plan, err = k.planSupplement(ctx, r)
	case isDeposit:
		r.To = ToPosition
		plan, err = k.planCorrection(ctx, action.Caller{}, r)
	default:
		hint := "run payhub payment return with --return-id " + payment.ShortfallID(o, found.surplus) + " --amount " + r.Amount
		return plan, action.Conflict(hint, "the rail has paid less than the payout, so the rest goes back as a return")
	}
	if err == nil {
		plan.Targets[0].Break = found.ID
	}
	return plan, err
}

// outlineDifference checks the credit of a difference whose account is not known yet.
func (k *Kinds) outlineDifference(ctx context.Context, r Correction) (action.Plan, error) {
	found, err := k.findDifference(ctx, r.Break)
	if err != nil {
		return action.Plan{}, err
	}
	r.Amount = found.surplus.Decimal()
	d, err := k.findDrawn(ctx, r.LegOrder, func(l *lineage.Lineage) *payment.Leg { return l.Payment.Leg(payment.PayerLeg) })
	if err != nil {
		return action.Plan{}, err
	}
	d.moved = found.booked
	return d.outline()
}

// planSupplement charges the payer of a payout, or credits the present holder of a deposit.
func (k *Kinds) planSupplement(ctx context.Context, r Correction) (action.Plan, error) {
	d, err := k.findDrawn(ctx, r.LegOrder, nil)
	if err != nil {
		return action.Plan{}, err
	}
	if d.leg.Side == payment.Credit {
		if r.Owed {
			d.debit = decideOwed
		}
		return d.plan(r.Reason, payment.BackToPayer(d.Payment)), nil
	}
	if r.Owed || r.ByHand {
		return action.Plan{}, action.Invalid("owed and byHand are only for a customer's account that is debited")
	}
	if r.Account != "" {
		to, err := k.destinationOf(ctx, d, r)
		return d.plan(r.Reason, to), cmp.Or(checkAccount(r.Account), err)
	}
	holder, rejection := d.Find(d.ID())
	if rejection != nil {
		return action.Plan{}, action.Conflict("name the account that gets the rest", "several accounts hold the payment's money")
	}
	return d.plan(r.Reason, *cmp.Or(holder.Credit, d.Payment.Leg(payment.PayeeLeg))), nil
}

// checkUncharged applies [lineage.Lineage.CheckUncharged] to a draw that takes money back from a rail's position.
func (k *Kinds) checkUncharged(ctx context.Context, d drawn) error {
	if d.leg.Role != payment.RolePosition {
		return nil
	}
	root, err := k.rootOf(ctx, d.transfer)
	if err != nil {
		return err
	}
	f, err := k.fundsOf(ctx, root.Payment)
	if err != nil {
		return err
	}
	if rejection := f.CheckUncharged(d.amount); rejection != nil {
		return action.Conflict(hintWhereabouts, "%s", rejection.Reason)
	}
	return nil
}
