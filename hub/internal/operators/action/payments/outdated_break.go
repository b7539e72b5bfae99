package payments

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// WhyOutdated returns why the books are no longer those in which a run has found a break, or "". A break stays open until the next
// run, although its difference may be settled by now.
func (k *Kinds) WhyOutdated(ctx context.Context, c ops.BreakCase) (string, error) {
	l, err := k.storedLineage(ctx, c.Break.InstanceKey)
	if err != nil {
		return "", err
	}
	if problem := whyAmountIsOutdated(l, c.Break); problem != "" {
		return problem, nil
	}
	// No run clears a dismissed break, and no payment explains a gap between statements.
	if c.State != ops.BreakOpen || c.Break.Kind == ops.BreakBalanceGap {
		return "", nil
	}
	run, err := ops.NewReconciliations(k.Store).Get(ctx, c.Run)
	if errors.Is(err, ops.ErrNotFound) { // The retention has removed it.
		return "", nil
	}
	if err != nil {
		return "", err
	}
	linked, err := k.mayExplain(ctx, c, l)
	for _, p := range linked {
		if p.History.AcceptedAt > run.CreatedAt && !payment.IsVoid(p) {
			return fmt.Sprintf("the later payment %s may explain it: reconcile the day again", p.Terms.TransactionID), nil
		}
	}
	return "", err
}

// storedLineage returns nil if the store has no adjustable payment under an instance's key.
func (k *Kinds) storedLineage(ctx context.Context, instance int64) (*lineage.Lineage, error) {
	if instance == 0 {
		return nil, nil
	}
	t, err := OfInstance(ctx, k.Store, instance)
	if errors.Is(err, ops.ErrNotFound) {
		return nil, nil
	}
	if err != nil || t.Payment.CheckAdjustable() != nil {
		return nil, err
	}
	return k.Store.LineageOf(ctx, t.Payment)
}

func whyAmountIsOutdated(l *lineage.Lineage, b ops.Break) string {
	isAboutAmount := b.Kind == ops.BreakDifferentAmount || b.Kind == ops.BreakMissingInStatement
	if !isAboutAmount || l == nil || payment.Returnable(l.Payment) == nil {
		return ""
	}
	if moved := l.Moved(); string(moved.Currency) == b.Currency && moved.Decimal() != b.Amount {
		return fmt.Sprintf("the books now have %s at the rail, and not %s: reconcile the day again", moved, b.Amount)
	}
	return ""
}

// mayExplain lists the payments that have the reference of a break's row, and those that adjust its payment. l may be nil.
func (k *Kinds) mayExplain(ctx context.Context, c ops.BreakCase, l *lineage.Lineage) ([]*payment.Payment, error) {
	named, err := k.Store.PaymentsNamed(ctx, c.Break.Item.Key)
	named = slices.DeleteFunc(named, func(p *payment.Payment) bool { return p.Terms.Owner() != c.Tenant })
	if l != nil {
		named = append(named, l.Adjustments()...)
	}
	return named, err
}
