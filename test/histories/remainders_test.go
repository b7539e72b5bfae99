//go:build integration || slow

package histories

import (
	"cmp"
	"maps"
	"slices"
)

// This file compares the views of what is left of a payment. Some read the engine, and others the operations store.

// whereabouts is the response of /api/v1/transfers/{id}/money.
type whereabouts struct {
	Held, Owed []*holding
	Linked     []*link
}

type link struct{ TransactionID, State, Grant string }

func (w *world) whereaboutsOf(id string) (shown whereabouts) {
	w.hub.get(operator, "/api/v1/transfers/"+id+"/money").into(&shown)
	return shown
}

// partsOf returns the parts that are legs of one payment.
func partsOf(id string, parts []*holding) []*holding {
	return filter(parts, func(h *holding) bool { return h.TransactionID == id })
}

func (h *holding) isPayees() bool { return h.Leg == "payee" }

func (h *holding) isInSuspense() bool { return h.Account == suspense }

// judgeRemainders reports the differences that outlast the lag of the store, because the hub may be collecting a debt meanwhile.
func (w *world) judgeRemainders() {
	before := len(w.findings)
	if w.compareRemainders(); len(w.findings) > before {
		w.findings = w.findings[:before]
		w.observe()
		w.compareRemainders()
	}
}

func (w *world) compareRemainders() {
	payments := filter(w.payments, func(p *payment) bool { return p.State == committed && !p.onlyBlue && len(p.Legs) > 0 })
	shown := map[string]whereabouts{}
	for _, p := range payments {
		shown[p.transfer()] = w.whereaboutsOf(p.transfer())
	}
	w.compareLists(shown)
	for _, listed := range payments {
		p, own := &payment{}, shown[listed.transfer()]
		if !w.hub.get(green, "/v1/payments/"+listed.ID).into(p) {
			continue // judgeViews reports that.
		}
		suspended := filter(partsOf(p.transfer(), own.Held), (*holding).isInSuspense)
		if isHeld := slices.ContainsFunc(suspended, (*holding).isPayees); p.InSuspense != isHeld || listed.InSuspense != isHeld {
			w.fail(views, "inSuspense differs from the payment's money", w.owners[p.ID], "the %s %s has %t, and %t in the list",
				p.Kind, p.ID, p.InSuspense, listed.InSuspense)
		}
		var record struct{ Refundable, Refunded cents }
		w.hub.get(operator, "/api/v1/transfers/"+p.transfer()+"/record").into(&record)
		w.compareRefunded(p, p.Refunded.Amount, listed.Refunded.Amount, record.Refunded)
		w.compareRefundable(p, record.Refundable, own)
		w.compareLineage(p, shown)
		w.compareReturns(p, listed)
		w.compareAssignable(p, suspended)
	}
}

// compareLists compares the store's lists of suspense and receivables with the money of each COMMITTED payment.
func (w *world) compareLists(shown map[string]whereabouts) {
	listedSuspense, receivables := map[string]cents{}, w.listReceivables()
	for _, s := range list[suspenseItem](w.hub, operator, "/api/v1/suspense?") {
		for _, part := range s.Details.Suspense {
			listedSuspense[s.TransactionID] += part.Remaining.Amount
		}
	}
	for _, id := range slices.Sorted(maps.Keys(shown)) {
		var held cents
		for _, h := range filter(partsOf(id, shown[id].Held), (*holding).isInSuspense) {
			held += h.Amount.Amount
		}
		if held != listedSuspense[id] {
			w.fail(views, "the suspense list differs from the payment's money", w.owners[id], "%s holds %s, and is listed with %s",
				id, held, listedSuspense[id])
		}
		owes, listed := map[string]cents{}, map[string]cents{}
		for _, h := range partsOf(id, shown[id].Owed) {
			owes[h.Leg+" "+h.Account] += h.Amount.Amount
		}
		for _, r := range filter(receivables, func(r *receivable) bool { return r.TransactionID == id }) {
			listed[r.Leg+" "+r.Account] += r.Owed.Amount
		}
		if !maps.Equal(owes, listed) {
			w.fail(views, "the receivables differ from the payment's money", w.owners[id], "%s has %v, and is listed with %v", id, owes, listed)
		}
	}
}

// sequelsOf returns the COMMITTED payments whose original is p.
func (w *world) sequelsOf(p *payment) []*payment {
	return filter(w.payments, func(later *payment) bool {
		return later.State == committed && (later.Links.Original == p.ID || later.Links.Original == p.transfer())
	})
}

// compareLineage requires a payment's money to link each sequel, and to show each linked payment as that one shows itself.
func (w *world) compareLineage(p *payment, shown map[string]whereabouts) {
	own := shown[p.transfer()]
	for _, later := range w.sequelsOf(p) {
		if !slices.ContainsFunc(own.Linked, func(l *link) bool { return l.TransactionID == later.transfer() && l.State == committed }) {
			w.fail(views, "a payment's money lacks a sequel", w.owners[p.ID], "the %s %s lacks the %s %s", p.Kind, p.ID, later.Kind, later.ID)
		}
	}
	for _, l := range filter(own.Linked, func(l *link) bool { return l.State == committed }) {
		id, later := l.TransactionID, w.paymentNamed(l.TransactionID)
		if l.Grant != "" { // Its money is not this payment's. The granted payment's own view is compared with its take-backs.
			continue
		}
		if later != nil && (later.Links.StartedBy != "" || later.onlyBlue) { // Its payee holds other money.
			continue
		}
		theirs, isCommitted := shown[id]
		here, there := partsOf(id, slices.Concat(own.Held, own.Owed)), partsOf(id, slices.Concat(theirs.Held, theirs.Owed))
		if !isCommitted || !slices.EqualFunc(here, there, func(a, b *holding) bool { return *a == *b }) {
			w.fail(views, "a linked payment differs from its own view", w.owners[p.ID], "%s links %s", p.ID, id)
		}
	}
}

func (w *world) compareRefunded(p *payment, shown ...cents) {
	refunded := w.refundsOf(p)
	if slices.Min(shown) != refunded || slices.Max(shown) != refunded {
		w.fail(views, "refunded differs from the refunds", w.owners[p.ID], "%s has %s, and /v1, its list and the record show %v",
			p.ID, refunded, shown)
	}
}

// compareRefundable requires refundable to be the largest amount that a refund accepts. It tries each amount that the payment shows.
func (w *world) compareRefundable(p *payment, refundable cents, own whereabouts) {
	m := w.owners[p.ID]
	try := func(amount cents) (bool, response) {
		shown, got := w.hub.preview("/transfers/"+p.transfer()+"/refund", object{"amount": usd(amount)})
		return got.ok() && !shown.TypedEffect.warns("not-refundable"), got
	}
	if refundable > 0 {
		if isAccepted, got := try(refundable); !isAccepted {
			w.fail(views, "a refund of the refundable amount is rejected", m, "%s of the %s %s: %s", refundable, p.Kind, p.ID, got)
		}
	}
	larger := []cents{refundable + 1, p.Amount}
	for _, h := range own.Held {
		larger = append(larger, h.Amount.Amount)
	}
	slices.Sort(larger)
	for _, amount := range filter(slices.Compact(larger), func(amount cents) bool { return amount > refundable }) {
		if isAccepted, _ := try(amount); isAccepted {
			w.fail(views, "a refund of more than refundable is accepted", m, "%s of the %s %s, which shows %s", amount, p.Kind, p.ID, refundable)
			break
		}
	}
	if refundable == 0 {
		return
	}
	holder := w.holderOf(p, own)
	if left := w.left(holder); left != holder.Amount && refundable > w.withSplit(holder, max(left, 0)) {
		w.fail(views, "more is shown as refundable than is left", m, "%s of %s, with %s left", refundable, p.ID, left)
	}
}

// withSplit adds the split's share to what a correction holds of a payment's money, because a refund takes that too.
func (w *world) withSplit(holder *payment, held cents) cents {
	first := holder
	for (first.Kind == "correction" || first.Kind == "assignment") && w.paymentNamed(first.Links.Original) != nil {
		first = w.paymentNamed(first.Links.Original)
	}
	if first == holder || !first.has("credit", "split") || held == 0 {
		return held
	}
	return held*first.Amount/(first.Amount-splitAmount) + 1
}

// holderOf returns the payment on which an operator's refund of p draws. That is another one if p has passed all of its money on.
func (w *world) holderOf(p *payment, own whereabouts) *payment {
	isCustomers := func(h *holding) bool { return h.isPayees() || h.Role == "payee" }
	held := filter(own.Held, func(h *holding) bool { return isCustomers(h) && !w.isOtherMoney(h.TransactionID, p) })
	if len(partsOf(p.transfer(), held)) > 0 {
		return p
	}
	if len(held) > 0 {
		return cmp.Or(w.paymentNamed(held[0].TransactionID), p)
	}
	if original := w.paymentNamed(p.Links.Original); original != nil && p.Kind != "refund" {
		return w.holderOf(original, w.whereaboutsOf(original.transfer()))
	}
	return p
}

// isOtherMoney reports whether a later payment than p has got its money from a refund, a fee or a split.
func (w *world) isOtherMoney(id string, p *payment) bool {
	later := w.paymentNamed(id)
	if later == nil || later.ID == p.ID {
		return false
	}
	return later.Kind == "refund" || w.takesShare[later.ID] || w.isOtherMoney(later.Links.Original, p)
}

// compareAssignable requires that money in suspense can be assigned, unless a reversal or a payment that is under way may need it.
func (w *world) compareAssignable(p *payment, suspended []*holding) {
	m := w.owners[p.ID]
	if m == nil || !slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Account == suspense }) {
		return
	}
	mayNeedIt := func(other *payment) bool {
		isUnbooked := func(r paymentReturn) bool { return r.State == "open" || r.State == "reported" }
		return other.State != committed || other.has("debit", roleReceivable) || slices.ContainsFunc(other.Returns, isUnbooked)
	}
	switch _, got := w.hub.preview("/transfers/"+p.transfer()+"/assign", object{"account": heir}); {
	case got.ok() && len(suspended) == 0:
		w.fail(views, "money that has left suspense can be assigned", m, "the %s %s", p.Kind, p.ID)
	case !got.ok() && len(suspended) > 0 && !slices.ContainsFunc(w.paymentsOf(m), mayNeedIt):
		w.fail(views, "money in suspense cannot be assigned", m, "the %s %s: %s", p.Kind, p.ID, got)
	}
}

// compareReturns compares the returns of /v1 with those of its list, /api/v1, /channel and the preview of a further return.
func (w *world) compareReturns(p, listed *payment) {
	m := w.owners[p.ID]
	if !slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Rail != "" }) {
		return
	}
	if !slices.Equal(p.Returns, listed.Returns) {
		w.fail(views, "the returns differ in the list", m, "%s has %v, and is listed with %v", p.ID, p.Returns, listed.Returns)
	}
	compare := func(view string, shown []link) {
		isSame := func(r paymentReturn, l link) bool { return l.TransactionID == r.Payment && l.State == r.State }
		if !slices.EqualFunc(p.Returns, shown, isSame) {
			w.fail(views, "the returns differ in "+view, m, "%s has %v, and is shown with %v", p.ID, p.Returns, shown)
		}
	}
	var console struct {
		Details struct{ Returns []link }
	}
	w.hub.get(operator, "/api/v1/transfers/"+p.transfer()).into(&console)
	compare("/api/v1", console.Details.Returns)
	if slices.ContainsFunc(w.items, func(it *item) bool { return it.id == p.ID && it.kind == "order" }) {
		var channel struct{ Returns []link }
		w.hub.get(green, "/channel/transfer/"+p.ID).into(&channel)
		compare("/channel", channel.Returns)
	}
	isReturned := slices.ContainsFunc(p.Returns, func(r paymentReturn) bool { return r.State == "booked" })
	shown, got := w.hub.preview("/transfers/"+p.transfer()+"/return", object{"returnId": "PREVIEW", "amount": "0.02"})
	if got.ok() && shown.TypedEffect.warns("earlier-returns") != isReturned {
		w.fail(views, "the returns differ in the preview of another", m, "%s has %v, and the preview %+v", p.ID, p.Returns, shown)
	}
}
