package histories

import "slices"

// takeBack refunds what was assigned from a payment, so that its reversal finds the money in suspense.
func (w *world) takeBack(original *payment) {
	for _, p := range w.payments {
		if p.Kind == "assignment" && p.State == committed && p.Links.Original == original.ID && w.left(p) > 0 {
			w.authoriseRefund(p)
			w.hub.act("/transfers/"+p.ID+"/refund", object{"amount": usd(w.left(p))})
		}
	}
}

// authoriseRefund notes that the operator takes a payment back from the accounts that it has credited.
func (w *world) authoriseRefund(p *payment) {
	for _, l := range p.Legs {
		if m := w.owners[p.ID]; m != nil && l.Side == "credit" && l.Account != feeAccount {
			m.mayDebit[l.Account] = true
		}
	}
}

// left is the part of a payment that no refund, return or assignment has taken.
func (w *world) left(p *payment) cents {
	left := p.Amount
	for _, drawn := range w.payments {
		isDraw := drawn.Links.Original == p.ID || drawn.Links.Original == p.transfer()
		if isDraw && drawn.State == committed {
			left -= w.left(drawn)
		}
	}
	return left
}

// insistOnReturn reports a return, and does so again if the hub needs a confirmation that it is no other return or refund.
func (w *world) insistOnReturn(of *payment, id string, amount cents) (problem string) {
	path, body := "/transfers/"+of.transfer()+"/return", object{"returnId": id, "amount": amount}
	if w.hub.act(path, body) == "" {
		return ""
	}
	return w.hub.act(path, body)
}

// reverseInParts follows the advice of a reversal whose money is in several payments.
func (w *world) reverseInParts(original *payment, m *movement) (problem string) {
	w.observe()
	var parts []cents
	for _, s := range w.suspenseItems() {
		if w.owners[s.TransactionID] == w.moneyOf(m) {
			parts = append(parts, s.Details.Suspense[0].Remaining.Amount)
		}
	}
	for _, p := range w.paymentsOf(w.moneyOf(m)) {
		if p.Kind == "incoming" && p.State == committed && p.postings()[suspense] == 0 {
			parts = append(parts, w.left(p))
		}
	}
	slices.Sort(parts)
	left, id := abs(m.amount), m.receipt
	for _, part := range slices.Backward(parts) { // A small part could be taken from the payment that a large one needs.
		if part = min(left, part); part == 0 {
			break
		}
		problem += w.insistOnReturn(original, id, part)
		left, id = left-part, id+"-next"
	}
	return problem
}

// reportReturnedRefunds follows the advice of a reversal that does not fit. Such a return may have been credited as a statement's row.
func (w *world) reportReturnedRefunds(owner *money) {
	for _, m := range slices.Clone(w.rail.movements) {
		if m.undoes == nil || m.amount < 0 || w.moneyOf(m) != owner {
			continue
		}
		refund, credit := w.bookingOf(m.undoes), w.bookingOf(m)
		if refund != nil && credit != nil && credit.Kind == "incoming" {
			w.insistOnReturn(refund, m.receipt, m.amount)
		}
	}
}

// confirmOpenReturns reports the returns of payouts again that are open because their rows went to suspense, which is empty by now.
func (w *world) confirmOpenReturns() {
	for _, m := range slices.Clone(w.rail.movements) {
		if m.undoes == nil || m.amount < 0 {
			continue
		}
		payout := w.bookingOf(m.undoes)
		if payout != nil && slices.ContainsFunc(payout.Returns, func(r paymentReturn) bool { return r.State == "open" }) {
			w.hub.act("/transfers/"+payout.transfer()+"/return", object{"returnId": m.receipt, "amount": m.amount})
			w.finishPayments()
		}
	}
}
