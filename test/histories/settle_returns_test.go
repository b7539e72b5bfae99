package histories

import "slices"

// left is the part of a payment that no refund, return, assignment or correction has taken.
func (w *world) left(p *payment) cents {
	left := p.Amount
	for _, drawn := range w.payments {
		isDraw := drawn.Links.Original == p.ID || drawn.Links.Original == p.transfer()
		if !isDraw || drawn.State != committed || drawn.Kind == "recovery" {
			continue
		}
		if role := drawn.Legs[0].Role; drawn.Kind != "correction" || role != "fee" && role != "split" {
			left -= w.left(drawn)
		}
	}
	return left
}

// insistOnReturn reports a return, and does so again if the hub needs a confirmation that it is no other return or refund.
func (w *world) insistOnReturn(of *payment, m *movement) (problem string) {
	path, body := "/transfers/"+of.transfer()+"/return", m.returnRequest()
	if w.hub.act(path, body) == "" {
		return ""
	}
	return w.hub.act(path, body)
}

// reportReturnedRefunds follows the advice of a reversal that does not fit. Such a return may have been credited as a statement's row.
func (w *world) reportReturnedRefunds(owner *money) {
	for _, m := range slices.Clone(w.rail.movements) {
		if m.undoes == nil || m.amount < 0 || w.moneyOf(m) != owner {
			continue
		}
		refund, credit := w.bookingOf(m.undoes), w.bookingOf(m)
		if refund != nil && credit != nil && credit.Kind == "incoming" {
			w.insistOnReturn(refund, m)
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
			w.hub.act("/transfers/"+payout.transfer()+"/return", m.returnRequest())
			w.finishPayments()
		}
	}
}
