package payments

import (
	"cmp"
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// toRefund finds the money of a refund. holder is empty unless the operator has named one. Without that, an assignment is refunded to
// suspense, and so is its own root.
func (k *Kinds) toRefund(ctx context.Context, t ops.Transfer, holder string) (h holding, err error) {
	if holder != "" || t.Payment.Terms.Kind != payment.KindAssignment {
		h, err = k.findHolding(ctx, t, cmp.Or(holder, t.TransactionID))
	}
	switch {
	case err != nil:
	case holder != "" && (h.at.Lineage == nil || h.isElsewhere(holder)):
		err = action.Conflict(hintWhereabouts, "the payment %s holds none of the payee's money", action.Short(holder))
	case h.at.Lineage == nil && h.root.InstanceKey != t.InstanceKey:
		h.root = t
		h.funds, err = k.fundsOf(ctx, t.Payment)
	}
	return h, err
}

// refund returns the request of a refund of the money, without an amount.
func (h holding) refund() lineage.Request {
	if !h.isElsewhere(h.ID()) {
		return lineage.Request{Kind: lineage.Refund}
	}
	return lineage.Request{Kind: lineage.Refund, Holder: h.at.ID(), Leg: h.at.Credit.ID}
}

// MostRefundable returns the largest refund that an operator can request now, under the id of a payment with legs.
func (k *Kinds) MostRefundable(ctx context.Context, t ops.Transfer) (money.Amount, error) {
	h, err := k.toRefund(ctx, t, "")
	if err == nil && h.isElsewhere(h.ID()) {
		err = k.checkAdjustable(t)
	}
	if _, isRejected := errors.AsType[*action.Error](err); isRejected {
		return money.Amount{}, nil
	}
	if err != nil {
		return money.Amount{}, err
	}
	return h.Most(h.refund(), h.policy), nil
}

// planFromHolder stores the holder as the action's Reference, and its leg as From. Without an amount it takes all that is possible.
func (k *Kinds) planFromHolder(ctx context.Context, h holding, r RefundOrder) (action.Plan, error) {
	if r.ReturnFees {
		return action.Plan{}, action.Conflict("leave returnFees out", "a refund from a later holder returns no fees").
			Coded("fees-not-returnable")
	}
	wanted, root := h.refund(), h.root
	wanted.ID = r.Despite
	most := h.Most(wanted, h.policy)
	if !most.IsPositive() { // The effect says why.
		most = h.at.Credit.Amount
	}
	target := contract.ActionTarget{TransactionID: h.ID(), Tenant: h.at.Credit.Tenant, Instance: root.InstanceKey, Despite: r.Despite}
	return action.Plan{
		Reason: cmp.Or(r.Reason, r.Comment), Targets: []contract.ActionTarget{target}, Approval: true,
		Details: contract.ActionDetails{Amount: cmp.Or(r.Amount, new(payment.Wire(most))), Reference: wanted.Holder, From: wanted.Leg},
	}, k.checkAdjustable(root)
}

// startRefund starts the refund of an action, or finds it, and returns its id.
func (k *Kinds) startRefund(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (string, error) {
	if a.Reference == "" {
		order := intake.RefundOrder{Of: t.TransactionID, Amount: a.Amount, ReturnFees: a.ReturnFees, Reason: a.Reason}
		return k.Refunds.Refund(ctx, t.Tenant, a.ID, order)
	}
	if !a.Approval || a.Amount == nil || k.Intake == nil {
		return "", errors.New("a refund from a later holder needs an approval, an amount, and a node with tenants")
	}
	amount, err := parseAmount(*a.Amount)
	if err != nil {
		return "", err
	}
	wanted := lineage.Request{Kind: lineage.Refund, Amount: amount, Holder: a.Reference, Leg: a.From}
	id, err := k.Intake.RefundFromHolder(ctx, t.Tenant, t.TransactionID, a.ID, wanted, a.Reason)
	if _, isRejected := errors.AsType[*intake.ConflictError](err); err == nil || isRejected || action.MustWait(err) {
		return id, err
	}
	return "", action.Retry(err)
}
