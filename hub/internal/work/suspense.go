package work

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// suspense has the payments that still have money in a suspense account.
//
// Only the exits of a payment tell whether it has left suspense, and those that have left grow with the store. So a refresh reads all
// of them, and a request skips the old ones that were settled then. If money comes back to one of those, the next refresh lists it.
func suspense(d Dependencies) source {
	stored := ops.NewOpenWork(d.Store)
	listWith := func(f ops.SuspenseFilter) listFunc {
		return fromStore(func(ctx context.Context, p ops.WorkPage) ([]ops.WorkRow[ops.Transfer], error) {
			return stored.SuspenseRows(ctx, f, p)
		}, suspenseItem)
	}
	var filter atomic.Pointer[ops.SuspenseFilter]
	filter.Store(&ops.SuspenseFilter{})
	return source{
		kind: "suspense",
		list: func(ctx context.Context, q query) ([]Item, error) { return listWith(*filter.Load())(ctx, q) },
		refresh: func(ctx context.Context, now time.Time) error {
			next := ops.SuspenseFilter{Before: now.Add(-alwaysRead).UnixMilli()}
			err := listWith(ops.SuspenseFilter{}).each(ctx, "", func(item Item) { next.Open = append(next.Open, item.About.Instance) })
			if err != nil { // An outdated filter could hide money for as long as the refresh fails.
				next = ops.SuspenseFilter{}
			}
			filter.Store(&next)
			return err
		},
	}
}

// alwaysRead is the age up to which no payment is skipped.
const alwaysRead = time.Hour

func suspenseItem(t ops.Transfer) Item {
	item := paymentItem(t)
	item.Summary = "Money that could not be credited is in a suspense account."
	isAssignable := false
	for _, s := range t.Details.Suspense {
		if s.Remaining.IsPositive() {
			item.Tenant, item.Amounts = s.Tenant, append(item.Amounts, payment.Wire(s.Remaining))
		}
		isAssignable = isAssignable || s.Assignable
	}
	item.further = func(ctx context.Context, store *ops.Store, t ops.Transfer) ([]Candidate, error) {
		recoveries, err := payShortfalls(ctx, store, t)
		return append(correctOtherLegs(t), recoveries...), err
	}
	if !isAssignable {
		return item
	}
	var refund Body
	if s := t.Details.Suspense[0]; len(t.Details.Suspense) == 1 && s.Free != s.Amount {
		refund = Body{"amount": payment.Wire(s.Free)}
	}
	item.propose(
		post("assign", "Assign it to an account", nil, "/api/v1/transfers/{id}/assign", item.key),
		post("refund", "Refund it to its payer", refund, "/api/v1/transfers/{id}/refund", item.key),
	)
	return item
}

// correctOtherLegs moves the fees and splits that are in suspense. An assignment takes only the payee's money.
func correctOtherLegs(t ops.Transfer) (all []Candidate) {
	for _, l := range t.Payment.Legs {
		if l.Role == payment.RoleSuspense && l.Side == payment.Credit && l.ID != payment.PayeeLeg {
			all = append(all, post("correct:"+l.ID, "Move a fee or a split to an account", Body{"leg": l.ID}, correctRoute, decimal(t.InstanceKey)))
		}
	}
	return all
}

// payShortfalls uses the money for the receivables of its own reversals.
func payShortfalls(ctx context.Context, store *ops.Store, t ops.Transfer) (all []Candidate, _ error) {
	draws, err := ops.Draws(ctx, store, t.TransactionID)
	for _, reversal := range draws {
		if err == nil && reversal.Payment.Terms.ReturnOf == t.TransactionID {
			var candidates []Candidate
			candidates, err = payShortfallOf(ctx, store, reversal, t.TransactionID)
			all = append(all, candidates...)
		}
	}
	return all, err
}

// payShortfallOf recovers what a payment could take from no account, from the suspense of another. If that was settled otherwise, it must
// first be undone, which moves the receivable to the undoing payment.
func payShortfallOf(ctx context.Context, store *ops.Store, t ops.Transfer, source string) (all []Candidate, _ error) {
	for _, owed := range payment.Receivables(t.Payment) {
		if owed.Debtor == "" {
			const label = "Use it for the receivable of its reversal"
			all = append(all, post("recover:"+t.TransactionID, label, Body{"leg": owed.ID, "from": source}, recoverRoute, decimal(t.InstanceKey)))
		}
	}
	if t.Payment.Terms.Kind == payment.KindRecovery {
		if t.Payment.Leg(payment.PayerLeg).Role == payment.RoleSuspense || t.Payment.Leg(payment.PayeeLeg).Debtor != "" {
			return nil, nil
		}
		all = append(all, undo(t, "First undo the write-off or the recovery of that receivable"))
	}
	draws, err := ops.Draws(ctx, store, t.TransactionID)
	for _, draw := range draws {
		if err == nil && draw.Payment.Terms.RefundOf == t.TransactionID {
			var candidates []Candidate
			candidates, err = payShortfallOf(ctx, store, draw, source)
			all = append(all, candidates...)
		}
	}
	return all, err
}
