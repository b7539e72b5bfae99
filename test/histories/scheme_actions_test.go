//go:build integration || slow

package histories

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/sim/simhub"
)

// notices decides what becomes of the switch's next notice of an outcome.
const notices = " notice=|||lost|double|late"

var schemeActions = []action{
	{
		verb: "scheme-pay", weight: 12, names: "m", options: "from=ann to=pia" + amounts + notices, fitsWorld: hasScheme,
		create: func(w *world, s step) {
			w.disturbNotice(http.MethodPut, s)
			w.pay(s)
		},
	},
	{
		verb: "scheme-deposit", weight: 4, names: "m", options: amounts + notices, fitsWorld: hasScheme,
		create: func(w *world, s step) {
			m := w.newMoney(s.subject, pia, "shop", parseCents(s.options["amount"]))
			m.orders = 1
			w.sendFromPink(w.newItem(s.subject, "incoming", m), "shop", m.amount, "", s)
		},
	},
	{
		verb: "scheme-refunds", weight: 16, names: "n", options: "amount=|half|half to=|||bob" + notices, onItem: (*world).refundOverScheme,
		fitsItem: func(w *world, it *item) bool { return w.refundableAtPink(it) > 0 },
	},
	{
		verb: "report-refund", weight: 6, options: "id=|other amount=||half", onItem: (*world).reportRefund,
		fitsItem: func(w *world, it *item) bool {
			return hasScheme(w) && w.scheme.refunds[it.id] != nil && w.schemeMovementOf(it.id) != nil
		},
	},
}

func (w *world) disturbNotice(method string, s step) {
	fault := simhub.Fault{Kind: s.options["notice"], Method: method, Resource: "transfers", To: green, Count: 1}
	if fault.Kind == "" {
		return
	}
	if fault.Kind != simhub.Lost {
		fault.Delay = "3s"
	}
	_, err := w.scheme.Faults().Add(fault)
	must(err)
}

// sendFromPink has Pia pay the first number of a customer, which may be another's by now.
func (w *world) sendFromPink(it *item, to string, amount cents, refundOf string, s step) {
	w.disturbNotice(http.MethodPatch, s)
	party := func(customer string) fspiop.PartyIDInfo {
		return fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: firstPhones[customer]}
	}
	decimal := strings.TrimSuffix(strings.TrimRight(amount.String(), "0"), ".") // FSPIOP allows no trailing zero.
	sent, err := w.scheme.Pay(pink, simhub.PaymentOrder{
		Payer: party(pia), Payee: party(to), Amount: fspiop.Money{Amount: decimal, Currency: "USD"}, RefundOf: refundOf,
	})
	must(err)
	it.id, w.owners[sent.TransferID] = sent.TransferID, it.money
	time.Sleep(time.Millisecond) // The transfer begins before a hurried step stops the hub.
}

// refundableAtPink is what pinkbank has got by an order, and has not begun to send back.
func (w *world) refundableAtPink(it *item) cents {
	if it.kind != "order" || it.id == "" || it.money.payee != pia || w.schemeMovementOf(it.id) == nil {
		return 0
	}
	left := it.money.amount
	sent, _ := w.scheme.Payments(pink)
	for _, p := range sent {
		if isAttemptOf(cmp.Or(p.Order.RefundOf, p.TransferID), it.id) && p.State != simhub.PaymentFailed {
			left -= parseCents(p.Order.Amount.Amount)
		}
	}
	return left
}

// refundOverScheme has pinkbank send a payout back, to its payer or by mistake to Bob.
func (w *world) refundOverScheme(payout *item, s step) {
	m := payout.money
	if s.options["to"] == "bob" || w.phones["ann"] != firstPhones["ann"] {
		m.mayCredit["bob"] = true
	}
	it := w.newItem(s.options["as"], "incoming", m)
	amount := min(w.refundableAtPink(payout), part(m.amount, s))
	w.sendFromPink(it, cmp.Or(s.options["to"], m.payer), amount, w.schemeMovementOf(payout.id).receipt, s)
	named := *payout // A repeat after the retention gives the item another payment.
	w.scheme.refunds[it.id] = &named
}

// letterID begins the reference of pinkbank's letter about a refund.
const letterID = "LETTER-"

// reportRefund has an operator report a refund as its payout's return, under the transfer's id or the reference of pinkbank's letter.
func (w *world) reportRefund(refund *item, s step) {
	body := object{"returnId": refund.id, "amount": part(w.schemeMovementOf(refund.id).amount, s)}
	if s.options["id"] == "other" {
		body["returnId"] = fmt.Sprint(letterID, len(w.played)) // Each is new, so none confirms an open one.
	}
	w.hub.act("/transfers/"+w.scheme.refunds[refund.id].id+"/return", body)
}

// allMovements returns the books of the rail and of the switch.
func (w *world) allMovements() (all []*movement) {
	w.rail.with(func() { all = slices.Clone(w.rail.movements) })
	return append(all, w.schemeMovements()...)
}
