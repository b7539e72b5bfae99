package work

import (
	"cmp"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// doubts are the payments that are IN_DOUBT. They count from their start.
func doubts(d Dependencies) source {
	stored := ops.NewOpenWork(d.Store)
	return source{kind: kindDoubts, list: fromStore(stored.DoubtRows, doubtItem), count: stored.Doubts}
}

func doubtItem(t ops.Transfer) Item {
	item := paymentItem(t)
	item.addAmount(t.Amount, t.Currency)
	if t.Details.Summary != nil {
		item.Cause = t.Details.Summary.ReasonCode
	}
	item.Facts.addOpenOperation(t)
	if isPaidTwice(t.Payment) {
		return paidTwiceItem(item, t.Payment)
	}
	item.propose(
		decide(item.key, contract.DecideDone, "Record that it succeeded"),
		decide(item.key, contract.DecideRejected, "Record that it failed"),
		decide(item.key, contract.DecideRetry, "Query it again"),
		decide(item.key, contract.DecideResend, "Send it once more"),
	)
	if t.Payment != nil && payment.AwaitsExcessDecision(t.Payment) {
		item.Facts.Variant, item.further = "late-refund", coverRefund
	}
	if t.HasIncident {
		item.propose(post("retry", "Retry its failed task", nil, "/api/v1/transfers/{id}/retry", item.key))
		item.favour("retry")
	}
	return item
}

// addOpenOperation adds the operation that a payment in doubt waits for, if the caller may see it.
func (f *Facts) addOpenOperation(t ops.Transfer) {
	if t.Details.Debit != f.Amount {
		f.Debit = t.Details.Debit
	}
	var undecided *payment.Operation
	if t.Payment != nil {
		undecided = t.Payment.Undecided()
	}
	for _, m := range t.Details.Movements {
		isUndecided := undecided != nil && m.Key == undecided.Reference
		isUnsuccessful := undecided == nil && (m.Outcome == contract.Unknown || m.Outcome == contract.Rejected)
		if isUndecided || isUnsuccessful {
			f.Place, f.Operation, f.Report = cmp.Or(m.Rail, m.Tenant), string(m.Operation), m.Reason
		}
	}
}

// isPaidTwice reports whether the doubt is about undoing a surplus payout, which the hub cannot do. p may be nil.
func isPaidTwice(p *payment.Payment) bool {
	if p == nil {
		return false
	}
	o := p.Undecided()
	return o != nil && o.Kind == payment.Reverse && payment.HasSurplusPayout(p)
}

func paidTwiceItem(item Item, p *payment.Payment) Item {
	item.Cause = "PAID_TWICE"
	for _, id := range payment.ReturnBookings(p) {
		const label = "First take the returned money back from the payer, because the payee has been paid"
		item.propose(post("take-back:"+id, label, Body{"to": "write-off", "owed": true}, correctRoute, id))
	}
	item.propose(decide(item.key, contract.DecideDone, "End the payment; its payer keeps any return that was not taken back"))
	return item
}

// paymentItem has the instance as its key, because the two sides of a scheme's payment can share a transaction id.
func paymentItem(t ops.Transfer) Item {
	item := Item{
		key: decimal(t.InstanceKey), group: t.Details.BatchID, Tenant: cmp.Or(t.Tenant, t.PayeeTenant),
		About: Subject{TransactionID: t.TransactionID, Instance: t.InstanceKey, Batch: t.Details.BatchID},
	}
	item.Facts.addPayment(t)
	return item
}

func decide(payment string, d contract.Decision, label string) Candidate {
	return post("decide:"+string(d), label, Body{"decision": d}, "/api/v1/transfers/{id}/decide", payment)
}
