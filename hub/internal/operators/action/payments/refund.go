package payments

import (
	"cmp"
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// RefundOrder is the request of [Kinds.Refund].
type RefundOrder struct {
	Reason string `json:"reason"`
	// Comment is Payment Hub EE's name for the reason.
	Comment string `json:"comment"`
	Payment string `json:"-"`
	// Amount is nil for all of the payment.
	Amount *contract.Amount `json:"amount"`
	// ReturnFees also returns the payment's fees, in full. One refund of a payment can do so.
	ReturnFees bool `json:"returnFees"`
	// Tenant is the institution that was paid, for a payment that is named by its scheme's id. The refund's flow then makes all checks.
	Tenant string `json:"tenantId"`
	// Despite is an earlier refund whose rejection its place has not confirmed.
	Despite string `json:"despite"`
	// Holder is the payment from whose credit the money comes, if assignments or corrections have moved it to several.
	Holder string `json:"holder"`
}

// Refund has the tenant that was paid give a payment back, as a separate payment.
func (k *Kinds) Refund() action.Kind[RefundOrder] {
	return action.Kind[RefundOrder]{
		Rules: action.Rules{
			Name: contract.ActionRefund, Needs: auth.Money, Approval: action.IfListed, Restore: action.WithItsPayment, Moves: action.Money,
		},
		Plan:   k.planRefund,
		Effect: k.refundEffect,
		Price:  k.priceRefund,
		Run:    k.refund,
	}
}

func (k *Kinds) planRefund(ctx context.Context, _ action.Caller, r RefundOrder) (action.Plan, error) {
	if r.Tenant != "" && r.Despite+r.Holder != "" {
		return action.Plan{}, action.Invalid("with despite or holder, name the payment by its own id, without tenantId")
	}
	target := contract.ActionTarget{TransactionID: r.Payment, Tenant: r.Tenant}
	if r.Tenant == "" {
		t, err := Find(ctx, k.Store, r.Payment)
		if err != nil {
			return action.Plan{}, err
		}
		if t.Imported {
			return action.Plan{}, action.Conflict("pay the money back with a new payment", "the payment is imported, so payhub cannot refund it")
		}
		if k.checkAdjustable(t) == nil {
			from, err := k.toRefund(ctx, t, r.Holder)
			if err != nil {
				return action.Plan{}, err
			}
			r.Despite = from.refundID(r.Despite)
			if t = from.root; from.isElsewhere(t.TransactionID) {
				return k.planFromHolder(ctx, from, r)
			}
		}
		target = contract.ActionTarget{TransactionID: t.TransactionID, Tenant: t.PayeeTenant, Instance: t.InstanceKey, Despite: r.Despite}
	}
	equal, err := k.equalRefund(ctx, target, r.Amount)
	plan := action.Plan{Reason: cmp.Or(r.Reason, r.Comment), Targets: []contract.ActionTarget{target}, Approval: r.Despite+equal != ""}
	plan.Details.Amount, plan.Details.ReturnFees = r.Amount, r.ReturnFees
	return plan, err
}

// equalRefund returns the id of an earlier refund that a partial one may repeat by mistake, or "". A command that runs twice has two
// keys, and both parts may fit into the payment.
func (k *Kinds) equalRefund(ctx context.Context, t contract.ActionTarget, part *contract.Amount) (string, error) {
	if part == nil || k.Refunds == nil {
		return "", nil
	}
	amount, err := parseAmount(*part)
	if err != nil {
		return "", err
	}
	return k.Refunds.EqualRefund(ctx, t.Tenant, t.TransactionID, amount)
}

func (k *Kinds) refundEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	e, err := k.describeRefund(ctx, a)
	if err != nil {
		return e, err
	}
	equal, err := k.equalRefund(ctx, a.Targets[0], a.Amount)
	if equal != "" && equal != a.Targets[0].Despite {
		e.Warn(contract.EffectWarning{Code: "repeated-refund", TransactionID: equal}, "; it may repeat the refund %s", equal)
	}
	return e, err
}

func (k *Kinds) describeRefund(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	target := a.Targets[0]
	if target.Instance == 0 {
		return schemeRefundEffect(target.Tenant, a.Amount)
	}
	t, err := OfInstance(ctx, k.Store, target.Instance)
	if err == nil && a.Reference == "" {
		err = k.refundable(ctx, t, a.Amount)
	}
	if err != nil {
		return action.Effect{}, err
	}
	wanted, err := wantedRefund(a, t)
	if err != nil {
		return action.Effect{}, err
	}
	from, to := contract.EffectParty{Tenant: t.PayeeTenant}, contract.EffectParty{Tenant: t.Details.Payer.FSP}
	if p := t.Payment; p != nil {
		from, to = action.PartyOf(p.Leg(payment.PayeeLeg)), action.PartyOf(p.Leg(payment.PayerLeg))
	}
	back := amountBack(a, t)
	e := action.Describe("%s %s is refunded from %s to %s as a separate payment",
		back.Value, back.Currency, t.PayeeTenant, t.Details.Payer.FSP)
	if err := k.checkRefund(ctx, &e, t, wanted); err != nil {
		return e, err
	}
	if len(e.Movements) == 0 {
		e.Move(from, to, wanted.Amount)
	}
	if target.Despite == "" {
		return e, nil
	}
	e.Warn(contract.EffectWarning{Code: "unconfirmed-refund", TransactionID: target.Despite},
		", despite the refund %s: its place has confirmed no rejection, and may still pay it or have paid it. "+
			"The payer would then get the money twice", target.Despite)
	return e, k.checkWaiver(ctx, t, target.Despite)
}

func amountBack(a contract.OperatorAction, t ops.Transfer) contract.Amount {
	switch {
	case a.Amount != nil:
		return *a.Amount
	case t.Payment != nil:
		return payment.RefundableAmount(t.Payment, a.ReturnFees)
	}
	return contract.Amount{Value: t.Amount, Currency: t.Currency}
}

// wantedRefund returns the draw that the refund's flow will reserve.
func wantedRefund(a contract.OperatorAction, t ops.Transfer) (lineage.Request, error) {
	amount, err := parseAmount(amountBack(a, t))
	return lineage.Request{
		Kind: lineage.Refund, ID: a.Targets[0].Despite, Amount: amount, Fees: a.ReturnFees, Holder: a.Reference, Leg: a.From,
	}, err
}

// checkRefund checks a refund against what is left of its payment now, and adds its movements to the effect. If no amount could go
// to the payer, the effect says why.
func (k *Kinds) checkRefund(ctx context.Context, e *action.Effect, t ops.Transfer, wanted lineage.Request) error {
	if t.Payment.CheckAdjustable() != nil { // Its flow makes the checks.
		return nil
	}
	f, err := k.fundsOf(ctx, t.Payment)
	if err != nil {
		return err
	}
	if rejection := f.Unrefundable(f.policy); rejection != nil && payment.Refundable(f.Payment) == nil {
		e.Obstacle, e.Failure = rejection.Reason, contract.Fact{Code: "cannot-move", Rejection: rejection.Code}
		e.Warn(contract.EffectWarning{Code: "not-refundable"}, "; that will fail: %s", e.Obstacle)
		return nil
	}
	planned, err := f.plan(wanted)
	if err == nil && wanted.Amount.IsPositive() {
		addDebits(e, f.Payment, f.Debits(planned))
	}
	return err
}

func schemeRefundEffect(tenant string, part *contract.Amount) (action.Effect, error) {
	const sentence = "%s is refunded from %s to the payer through the scheme, as a separate payment"
	if part == nil {
		return action.Describe(sentence, "the full amount", tenant), nil
	}
	amount, err := parseAmount(*part)
	e := action.Describe(sentence, part.Value+" "+part.Currency, tenant)
	e.Move(contract.EffectParty{Tenant: tenant}, contract.EffectParty{}, amount)
	return e, err
}

// rejectUnrefundable rejects a payment that has left the engine, unless its record proves where the money is.
func rejectUnrefundable(t ops.Transfer) error {
	if t.Payment.CheckAdjustable() == nil {
		return nil
	}
	return action.Conflict("make a new payment", "the engine no longer has the payment, and its record is too little for a refund")
}

// refundable says why a payment cannot be refunded. The refund's flow checks it again.
func (k *Kinds) refundable(ctx context.Context, t ops.Transfer, amount *contract.Amount) error {
	if k.Refunds == nil {
		return action.Unsupported("configure hub.tenants", "this hub has no tenants, so it cannot refund")
	}
	s, err := LookUp(ctx, k.Engine, t.InstanceKey)
	now := s.Payment.Status()
	if s.IsForgotten { // It is refunded from the store's record.
		err = rejectUnrefundable(t)
	}
	if t.Late != nil || s.IsForgotten {
		now.State = contract.State(t.State)
	}
	switch {
	case err != nil:
		return err
	case now.State != contract.Committed:
		return action.Conflict("check the payment's status", "the payment is %s, and only a COMMITTED payment can be refunded", now.State).
			Coded("not-paid")
	}
	if amount != nil {
		back, err := parseAmount(*amount)
		if err != nil {
			return err
		}
		paid, err := money.Parse(t.Amount, t.Currency)
		if err != nil || paid.Currency != back.Currency || back.Minor > paid.Minor {
			return action.Unprocessable("refund at most the amount paid, in the same currency",
				"the payment is %s %s, and the refund is %s %s", t.Amount, t.Currency, amount.Value, amount.Currency).
				With(contract.Fact{Code: "amount-too-large", Amount: *amount, Limit: contract.Amount{Value: t.Amount, Currency: t.Currency}})
		}
	}
	if amount != nil || t.Payment.CheckAdjustable() == nil { // Its lineage has the remainder.
		return nil
	}
	earlier, state, err := k.Refunds.RefundOf(ctx, t.PayeeTenant, t.TransactionID)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return nil
	case err != nil:
		return err
	case state.State == contract.Aborted:
		return nil
	}
	return action.Conflict("name the amount that is left", "the payment already has a refund: %s is %s", earlier, state.State).
		Coded("refunded-before")
}

// refund starts the refund, or finds it, and waits for its end.
func (k *Kinds) refund(
	ctx context.Context, a contract.OperatorAction, t contract.ActionTarget,
) (contract.ActionItem, error) {
	if k.Refunds == nil {
		return action.Failed("this hub has no tenants, so it cannot refund"), nil
	}
	if t.Despite != "" {
		if problem, err := k.waive(ctx, t, t.Despite); problem != "" || err != nil {
			return action.Failed("%s", problem), err
		}
	}
	id, err := k.startRefund(auth.WithOperator(ctx, a.By), a, t)
	if errors.Is(err, sdk.ErrKeyReused) {
		return action.Failed("the action's id belongs to another refund"), nil
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	var now contract.Status
	err = action.Poll(ctx, paymentTimeout, func(ctx context.Context) (_ bool, err error) {
		now, err = k.Refunds.RefundStatus(ctx, t.Tenant, id)
		return now.State.Final() || now.State == contract.InDoubt, err
	})
	item := action.Succeeded("the refund %s is %s", id, now.State)
	if now.State == contract.Aborted {
		item = action.Failed("the refund %s is ABORTED: %s", id, now.Reason)
	}
	item.Refund, item.Fact = id, outcomeOf(id, now)
	return item, err
}
