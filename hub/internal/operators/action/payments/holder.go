package payments

import (
	"context"
	"slices"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// rootOf returns the payment that has first brought the money of a payment. If the store no longer has that, it is the earliest one left.
func (k *Kinds) rootOf(ctx context.Context, t ops.Transfer) (ops.Transfer, error) {
	for lineage.Parent(t.Payment) != "" {
		found, err := k.Store.TransfersByID(ctx, lineage.Parent(t.Payment))
		// Both sides of a scheme's transfer may be on this hub, under one id.
		isOfTenant := func(l payment.Leg) bool { return l.Tenant == t.Payment.Terms.Owner() }
		i := slices.IndexFunc(found, func(parent ops.Transfer) bool {
			return parent.Payment.CheckAdjustable() == nil && slices.ContainsFunc(parent.Payment.Legs, isOfTenant)
		})
		if i < 0 {
			return t, err
		}
		t = found[i]
	}
	return t, nil
}

// hasRoot reports whether the money of the payment with an id has come from a root.
func (k *Kinds) hasRoot(ctx context.Context, id string, root ops.Transfer) (bool, error) {
	t, err := Find(ctx, k.Store, id)
	if err != nil || t.Payment.CheckAdjustable() != nil {
		return false, err
	}
	t, err = k.rootOf(ctx, t)
	return t.InstanceKey == root.InstanceKey, err
}

// lineageFromRoot returns the lineage of a payment as the earlier ones have it, so that all of them show the same holders.
func (k *Kinds) lineageFromRoot(ctx context.Context, t ops.Transfer) (*lineage.Lineage, error) {
	root, err := k.rootOf(ctx, t)
	if err != nil {
		return nil, err
	}
	all, err := k.Intake.Refunds().Lineage(ctx, root.Payment)
	if err != nil {
		return nil, err
	}
	for _, l := range all.Walk(
		lineage.Assignment, lineage.Correction, lineage.Undo, lineage.Recovery, lineage.Reversal, lineage.Unbooking, lineage.Supplement,
	) {
		if l.ID() == t.Payment.Terms.TransactionID {
			return l, nil
		}
	}
	return k.Intake.Refunds().Lineage(ctx, t.Payment) // The earlier ones do not count it, for example because it is void.
}

// holding is the money that an operator means by the id of a payment, wherever it is by now.
type holding struct {
	// root has first brought the money, and funds are its own.
	root ops.Transfer
	funds
	// at is the zero value if no account has any of the money.
	at lineage.Holder
}

// findHolding looks for the payment with an id in the lineage that a payment with legs belongs to.
func (k *Kinds) findHolding(ctx context.Context, t ops.Transfer, id string) (h holding, err error) {
	if h.root, err = k.rootOf(ctx, t); err != nil {
		return h, err
	}
	if h.funds, err = k.fundsOf(ctx, h.root.Payment); err != nil {
		return h, err
	}
	at, rejection := h.Find(id)
	if rejection != nil {
		return h, action.Conflict(hintWhereabouts, "%s", rejection.Reason)
	}
	h.at = at
	return h, nil
}

// isElsewhere reports whether another payment than the one with an id has the money.
func (h holding) isElsewhere(id string) bool { return h.at.Lineage != nil && h.at.ID() != id }
