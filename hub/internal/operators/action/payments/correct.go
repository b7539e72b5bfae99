package payments

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Destination says where a correction puts money.
type Destination string

// The destinations.
const (
	ToAccount  Destination = "account"
	ToSuspense Destination = "suspense"
	ToPosition Destination = "position"  // of the rail that has reported money which never came
	ToSource   Destination = "source"    // undoes what an operator has done
	ToWriteOff Destination = "write-off" // only for a return whose payout another rail has paid, to offset that loss
)

// Correction is the request of [Kinds.Correct]. Without To, it goes to Account.
type Correction struct {
	LegOrder
	To      Destination `json:"to"`
	Account string      `json:"account"`
	// Owed is for money that its holder has spent: the destination is credited in full, and the holder gets a receivable.
	Owed bool `json:"owed"`
	// Break is a difference in amount that the correction settles with the customer. It stands in place of Leg and Amount.
	Break string `json:"break"`
}

// decideOwed marks a correction whose debit is a receivable.
const decideOwed contract.Decision = "owed"

// Correct takes money that a payment has credited, and puts it elsewhere in the same tenant. It sends nothing to a rail.
func (k *Kinds) Correct() action.Kind[Correction] {
	return action.Kind[Correction]{
		Rules: action.Rules{
			Name: contract.ActionCorrect, Needs: auth.Money, Approval: action.Always, Restore: action.WithItsPayment, Moves: action.Money,
		},
		Plan:   k.planCorrection,
		Effect: k.correctionEffect,
		Run:    k.runCorrection,
		Inputs: correctionInputs,
		Outline: func(ctx context.Context, r Correction) (action.Plan, error) {
			if r.Break != "" {
				return k.outlineDifference(ctx, r)
			}
			d, err := k.toCorrect(ctx, r)
			if err != nil {
				return action.Plan{}, err
			}
			return d.outline()
		},
	}
}

func payeeLeg(l *lineage.Lineage) *payment.Leg { return l.Payment.Leg(payment.PayeeLeg) }

func (r Correction) namesAccount() bool { return r.To == ToAccount || r.To == "" && r.Break == "" }

func correctionInputs(_ context.Context, r Correction) ([]string, error) {
	if !r.namesAccount() || r.Account != "" {
		return nil, nil
	}
	return []string{"account"}, nil
}

func (k *Kinds) planCorrection(ctx context.Context, _ action.Caller, r Correction) (action.Plan, error) {
	if r.Break != "" {
		return k.planDifference(ctx, r)
	}
	if r.namesAccount() {
		if err := checkAccount(r.Account); err != nil {
			return action.Plan{}, err
		}
	} else if r.Account != "" {
		return action.Plan{}, action.Invalid("only a correction to an account has one")
	}
	if plan, isAboutReturn, err := k.planUndo(ctx, r); isAboutReturn || err != nil {
		return plan, err
	}
	d, err := k.toCorrect(ctx, r)
	if err != nil {
		return action.Plan{}, err
	}
	return k.planMove(ctx, d, r)
}

// toCorrect finds the money of a correction. If the named payment has passed all of it on, that is its one present holder.
func (k *Kinds) toCorrect(ctx context.Context, r Correction) (drawn, error) {
	d, rejection := k.findDrawn(ctx, r.LegOrder, payeeLeg)
	if d.leg == nil || d.leg.InJournal() || r.Leg != "" || r.To == ToSource || r.To == ToWriteOff {
		return d, rejection
	}
	h, err := k.findHolding(ctx, d.transfer, d.ID())
	if err != nil || !h.isElsewhere(d.ID()) {
		return d, cmp.Or(err, rejection)
	}
	r.Payment, r.Leg = h.at.ID(), h.at.Credit.ID
	return k.findDrawn(ctx, r.LegOrder, nil)
}

func (k *Kinds) correctionEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	switch a.Decision {
	case decideUndoReturn:
		return k.undoEffect(ctx, a)
	case decideRedoReturn:
		return k.returnEffect(ctx, a)
	}
	return k.drawEffect(ctx, a)
}

func (k *Kinds) runCorrection(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	switch {
	case a.Approval && a.Decision == decideUndoReturn:
		return k.runUndo(ctx, a, t)
	case a.Approval && a.Decision == decideRedoReturn:
		return k.ReportReturn(ctx, a, t)
	}
	return k.runDraw(ctx, a, t)
}

func (k *Kinds) planMove(ctx context.Context, d drawn, r Correction) (action.Plan, error) {
	to, err := k.destinationOf(ctx, d, r)
	switch {
	case err != nil:
		return action.Plan{}, err
	case d.leg.Side != payment.Credit:
		return action.Plan{}, action.Conflict(hintWhereabouts, "the leg %s is a debit, and only a credit can be corrected", d.leg.ID)
	case d.leg.InJournal() && d.leg.Role != payment.RolePosition && r.To != ToSource: // The source of a position may be closed by now.
		return action.Plan{}, action.Conflict("undo the payment", "the leg %s is in the day's journal, and at no account", d.leg.ID)
	case to.Account == d.leg.Account:
		return action.Plan{}, action.Conflict(hintWhereabouts, "the money is in that account already").Coded("same-account")
	case r.Owed && (r.ByHand || !d.leg.IsCustomers()):
		return action.Plan{}, action.Invalid("owed is only for a customer's account that staff have not debited").Coded("owed-misused")
	case r.Owed:
		d.debit = decideOwed
	}
	return d.plan(r.Reason, to), nil
}

func (k *Kinds) destinationOf(ctx context.Context, d drawn, r Correction) (payment.Leg, error) {
	p, tenant := d.Payment, d.leg.Tenant
	suspense := k.Suspense(tenant, d.amount.Currency)
	switch {
	case r.To == ToSource:
		return sourceOf(p)
	case r.To == ToPosition:
		return k.positionOf(ctx, d)
	case r.To == ToWriteOff:
		return payment.JournalLeg(tenant, payment.RoleWriteOff, ""), k.checkReturnsSurplus(ctx, p)
	case r.namesAccount() && r.Account != suspense:
		return k.accountLeg(tenant, k.Intake.RoleAt(tenant, r.Account, payment.RolePayee), r.Account), nil
	case !r.namesAccount() && r.To != ToSuspense:
		return payment.Leg{}, action.Invalid("to must be account, suspense, position, source or write-off")
	case suspense == "":
		return payment.Leg{}, action.Conflict("add one to suspenseAccounts", "the tenant has no suspense account for %s", d.amount.Currency).
			Coded("no-suspense-account")
	}
	return k.accountLeg(tenant, payment.RoleSuspense, suspense), nil
}

// checkReturnsSurplus rejects a payment unless it has returned a payout that rails have paid twice. Any other credit is its holder's.
func (k *Kinds) checkReturnsSurplus(ctx context.Context, p *payment.Payment) error {
	if p.Terms.ReturnOf != "" {
		payout, err := k.Store.Transfer(ctx, p.Terms.ReturnOf)
		if err != nil {
			return err
		}
		if payout.Payment != nil && payment.HasSurplusPayout(payout.Payment) {
			return nil
		}
	}
	return action.Conflict("correct it to an account", "only the return of a payout that was paid twice can go to the write-offs")
}

// sourceOf returns the party from which an operator's payment has taken its money.
func sourceOf(p *payment.Payment) (payment.Leg, error) {
	source := *p.Leg(payment.PayerLeg)
	switch {
	case !p.Terms.PassesOn() && p.Terms.Kind != payment.KindRecovery:
		return source, action.Conflict("refund it, or correct it to an account",
			"only an assignment, a correction, a recovery, a write-off, or a return that an operator has recorded can be undone")
	case p.Terms.Refund != nil && p.Terms.Refund.Owed: // The debtor gets the money, or its debt is cancelled.
		source = source.DebtorLeg()
		source.Role = payment.RolePayee
	case source.IsReceivable():
		return source, action.Conflict("recover its receivable or write that off", "the payment has opened a receivable")
	case source.Role == payment.RolePayer:
		source.Role = payment.RolePayee
	}
	return source, nil
}

// positionOf returns the position of the rail that has reported the money, which earlier corrections may have moved since.
func (k *Kinds) positionOf(ctx context.Context, d drawn) (payment.Leg, error) {
	root, err := k.rootOf(ctx, d.transfer)
	if err != nil {
		return payment.Leg{}, err
	}
	p := root.Payment
	payer := p.Leg(payment.PayerLeg)
	if !payer.OnRail() || payer.Tenant != d.leg.Tenant || payer.Amount.Currency != d.amount.Currency {
		return payment.Leg{}, action.Conflict("correct it to an account",
			"no rail of the tenant has reported this money in %s", d.amount.Currency)
	}
	// Only a configured rail's statements are compared, so a mistake at any other position would get no break.
	if owner, _ := k.Intake.Tenants.Get(payer.Tenant); !owner.MayRouteTo(payer.Rail) {
		return payment.Leg{}, action.Conflict("add the rail again", "the money came over the rail %s, which is no longer configured", payer.Rail)
	}
	if o := payment.Returnable(p); payer.Rail == tenant.SchemeMojaloop && o != nil && !o.ByOperator {
		return payment.Leg{}, action.Conflict("refund it, or correct it to an account",
			"the switch has committed the transfer and never undoes one, so its money has come")
	}
	return payment.JournalLeg(payer.Tenant, payment.RolePosition, payer.Rail), nil
}
