package work

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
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
		kind: kindSuspense,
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
	item.favour("assign")
	if isPayeeInSuspense(t.Payment) {
		item.Facts.Variant, item.Facts.Payee, item.Facts.Typed = payment.PayeeLeg, "", identifier(t.Payee)
	}
	isAssignable := false
	for _, s := range t.Details.Suspense {
		if s.Remaining.IsPositive() {
			item.Tenant, item.Amounts = s.Tenant, append(item.Amounts, payment.Wire(s.Remaining))
		}
		isAssignable = isAssignable || s.Assignable
	}
	item.further = func(m subject) ([]Candidate, error) {
		return slices.Concat(correctOtherLegs(m), payShortfalls(m.Lineage), repeatRefunds(m)), nil
	}
	if left := lineage.LeftInEscrow(t.Payment); len(left) > 0 && !isAssignable {
		return escrowItem(item, left)
	}
	if !isAssignable {
		return item
	}
	item.propose(post("assign", "Assign it to an account", nil, "/api/v1/transfers/{id}/assign", item.key))
	if t.Payment.Leg(payment.PayeeLeg).Role != payment.RoleSuspense {
		return item
	}
	var refund Body
	if s := t.Details.Suspense[0]; len(t.Details.Suspense) == 1 && s.Free != s.Amount {
		refund = Body{"amount": payment.Wire(s.Free)}
	}
	item.propose(post("refund", "Refund it to its payer", refund, "/api/v1/transfers/{id}/refund", item.key))
	return item
}

// correctOtherLegs moves each fee or split that is in suspense.
func correctOtherLegs(m subject) (all []Candidate) {
	for _, l := range lineage.InSuspense(m.Payment) {
		if l.ID != payment.PayeeLeg {
			all = append(all, post("correct:"+l.ID, "Move a fee or a split to an account", Body{"leg": l.ID}, correctRoute, m.instance))
		}
	}
	return all
}

// repeatRefunds frees the money of each refund that only an operator has rejected, because its rail may never say more.
func repeatRefunds(m subject) (all []Candidate) {
	for _, d := range m.Select(func(d lineage.Draw) bool { return d.Kind == lineage.Refund && d.Stage == lineage.Unconfirmed }) {
		const label = "Repeat the refund whose rejection the rail has not confirmed"
		body := Body{"despite": d.TransactionID, "amount": payment.Wire(d.Amount)}
		all = append(all, post("refund:"+d.TransactionID, label, body, "/api/v1/transfers/{id}/refund", m.instance))
	}
	return all
}

// payShortfalls uses the money for what its own reversals and late refunds could take from no account. If that was settled otherwise,
// it must first be undone, which moves the receivable to the undoing payment.
func payShortfalls(l *lineage.Lineage) (all []Candidate) {
	if !l.Leg(payment.PayeeLeg).Free.IsPositive() {
		return nil
	}
	for _, draw := range l.Next(lineage.Reversal, lineage.Refund) {
		for _, later := range draw.Walk(lineage.Recovery, lineage.Correction) {
			all = append(all, payShortfallOf(later.Payment, l.ID())...)
		}
	}
	return all
}

func payShortfallOf(p *payment.Payment, source string) (all []Candidate) {
	id := p.Terms.TransactionID
	for _, owed := range payment.Receivables(p) {
		if owed.Debtor == "" {
			body := Body{"leg": owed.ID, "from": source}
			all = append(all, post("recover:"+id, "Use it for the receivable of its reversal or refund", body, recoverRoute, id))
		}
	}
	paysShortfall := p.Terms.Kind == payment.KindRecovery && p.Leg(payment.PayeeLeg).Debtor == ""
	if paysShortfall && p.Leg(payment.PayerLeg).Role != payment.RoleSuspense {
		all = append(all, undo(id, "First undo the write-off or the recovery of that receivable"))
	}
	return all
}
