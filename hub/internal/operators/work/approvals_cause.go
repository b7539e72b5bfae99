package work

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// withoutRequested leaves out each item that a waiting action would close, because the approval of that action stands for it.
// If the approvals cannot be read, all items stay.
func (b *Board) withoutRequested(ctx context.Context, tenant string, items []Item) []Item {
	var waiting []Item
	err := approvals(Dependencies{Store: b.store}).list.each(ctx, tenant, func(approval Item) { waiting = append(waiting, approval) })
	if err != nil {
		return items
	}
	return slices.DeleteFunc(items, func(item Item) bool {
		return slices.ContainsFunc(waiting, func(approval Item) bool { return approval.closes(item) })
	})
}

// closes reports whether the action of an approval would close another item.
func (i Item) closes(other Item) bool {
	about := other.About
	movesAllOfIt := slices.Equal(i.Amounts, other.Amounts)
	return slices.ContainsFunc(i.action.Targets, func(t contract.ActionTarget) bool {
		isItsPayment := t.TransactionID != "" && t.TransactionID == about.TransactionID && (t.Instance == 0 || t.Instance == about.Instance)
		switch i.action.Kind {
		case contract.ActionApproveBatch, contract.ActionApproveNewRows:
			return other.Kind == kindBatches && t.Batch == about.Batch
		case contract.ActionAcceptStatement:
			return other.Kind == kindStatements && t.Statement != nil && t.Statement.Run == about.Reconciliation
		case contract.ActionBook, contract.ActionSettle:
			isItsBreak := other.Kind == kindBreaks && t.Break == about.Break
			return isItsBreak || other.Kind == kindExceptions && t.Message == about.Message
		case contract.ActionRetry, contract.ActionResolve:
			return other.Kind == kindIncidents && t.Incident == about.Incident
		case contract.ActionDecide:
			return other.Kind == kindDoubts && isItsPayment
		case contract.ActionAssign, contract.ActionRefund:
			return other.Kind == kindSuspense && isItsPayment && movesAllOfIt
		case contract.ActionRecoverReceivable, contract.ActionWriteOff:
			return other.Kind == kindReceivables && isItsPayment && movesAllOfIt
		}
		return false
	})
}

// addEvidence gives an approval the item that its action is about, if there is exactly one.
func (b *Board) addEvidence(ctx context.Context, approval *Item) error {
	if len(approval.action.Targets) != 1 {
		return nil
	}
	cause, err := b.itemAbout(ctx, approval.action.Kind, approval.action.Targets[0])
	if errors.Is(err, ops.ErrNotFound) || err == nil && cause.Kind == "" {
		return nil
	}
	if err == nil {
		cause.finish(cause.Kind)
		approval.Evidence = &cause
	}
	return err
}

// itemAbout returns the zero value if the target is no open work.
func (b *Board) itemAbout(ctx context.Context, kind contract.ActionKind, target contract.ActionTarget) (Item, error) {
	as := func(kind string, item Item) Item {
		item.Kind = kind
		return item
	}
	switch {
	case target.Break != "":
		c, err := ops.NewBreakCases(b.store).Get(ctx, target.Break)
		if err != nil || c.State != ops.BreakOpen {
			return Item{}, err
		}
		return as(kindBreaks, breakItem(c)), nil
	case kind == contract.ActionApproveBatch, kind == contract.ActionApproveNewRows:
		if b.batches == nil {
			return Item{}, nil
		}
		held, err := batch.Find(ctx, b.batches, nil, target.Tenant, target.Batch)
		if err != nil || held.Status != batch.Held {
			return Item{}, err
		}
		return as(kindBatches, batchItem(held)), nil
	case target.TransactionID == "":
		return Item{}, nil
	}
	t, err := b.store.Transfer(ctx, Subject{TransactionID: target.TransactionID, Instance: target.Instance}.payment())
	switch {
	case err != nil:
		return Item{}, err
	case t.State == string(contract.InDoubt):
		return as(kindDoubts, doubtItem(t)), nil
	case kind != contract.ActionAssign && kind != contract.ActionRefund, !isPayeeInSuspense(t.Payment):
		return Item{}, nil
	}
	item := suspenseItem(t)
	item.addAmount(t.Amount, t.Currency)
	return as(kindSuspense, item), nil
}

// isPayeeInSuspense accepts nil.
func isPayeeInSuspense(p *payment.Payment) bool {
	if p == nil {
		return false
	}
	payee := p.Leg(payment.PayeeLeg)
	return payee != nil && payee.Role == payment.RoleSuspense
}
