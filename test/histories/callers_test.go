//go:build integration || slow

package histories

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"
)

const amounts = " amount=10|26|100"

var callerActions = []action{
	{
		verb: "pay", weight: 4, names: "p", create: (*world).pay,
		options: "from=ann to=wes|wes|wes|shop|shop|cat via=|||channel wait=||||confirm" + amounts + railResponses,
	},
	{
		verb: "pay-limited", weight: 1, names: "p", create: (*world).pay,
		options: "from=shop|shop|ann to=wes|cat key=shop" + amounts + railResponses,
	},
	{verb: "schedule", weight: 2, names: "p", create: (*world).pay, options: "from=ann to=wes|shop|cat" + amounts},
	{verb: "collect", weight: 2, names: "c", create: (*world).pay, options: "from=wes|zoe to=shop via=|||channel" + amounts + railResponses},
	{verb: "request", weight: 1, names: "q", create: (*world).pay, options: "from=cat to=shop key=|shop" + amounts},
	{
		verb: "confirm", weight: 8, options: railResponses,
		fitsItem: func(w *world, it *item) bool { return w.paymentOf(it).NextAction.Type == "confirm" },
		onItem: func(w *world, it *item, _ step) {
			w.hub.post(tenantOf(it.money.payer), "/v1/payments/"+it.id+"/confirm", object{})
		},
	},
	{
		verb: "cancel", weight: 2, onItem: (*world).cancel,
		fitsItem: func(w *world, it *item) bool { return it.order != nil && it.id != "" && w.mayBeCancelled(it) },
	},
	{
		verb: "refund", weight: 6, names: "r", onItem: (*world).refund,
		options: "amount=||half|0.01 fees=|back by=|shop|shop|channel|operator" + railResponses,
		fitsItem: func(w *world, it *item) bool {
			mayBeRefunded := !isWallet(it.money.payee) && !it.money.isGranted && !slices.Contains([]string{"refund", "recovery"}, it.kind)
			return w.paymentOf(it).State == committed && mayBeRefunded
		},
	},
	{
		verb: "repeat", weight: 2, onItem: func(w *world, it *item, _ step) { w.submit(it) },
		fitsItem: func(w *world, it *item) bool {
			// After the retention a repeat is a new order, which must name the payer's present number.
			return it.order != nil && (it.order.era == w.era || w.phones["ann"] == firstPhones["ann"])
		},
	},
	{
		verb: "reuse-key", weight: 1, onItem: (*world).reuseKey,
		fitsItem: func(w *world, it *item) bool {
			return it.order != nil && it.id != "" && it.order.era == w.era && it.order.path == "/v1/payments"
		},
	},
}

// party returns a customer as /v1 names it. The tenant's routes find the rail of a wallet that is paid.
func (w *world) party(customer string) object {
	p := object{"type": "MSISDN", "id": w.phones[customer]}
	if isFurther(customer) {
		p = object{"type": "ACCOUNT_ID", "id": customer}
	}
	if !isWallet(customer) {
		p["institution"] = tenantOf(customer)
	}
	return p
}

func (w *world) channelParty(customer string) object {
	p := object{"partyIdType": "MSISDN", "partyIdentifier": w.phones[customer]}
	if !isWallet(customer) {
		p["fspId"] = tenantOf(customer)
	}
	return object{"partyIdInfo": p}
}

// scheduleAhead is short, because an idle hub costs CPU time for every second of the fake clock.
const scheduleAhead = 30 * time.Second

// pay orders a transfer, a payout, a collection or a request to pay.
func (w *world) pay(s step) {
	from, to, amount := s.options["from"], s.options["to"], parseCents(s.options["amount"])
	it := w.newItem(s.subject, "order", w.newMoney(s.subject, from, to, amount))
	payer := w.party(from)
	body := object{"from": payer, "to": w.party(to), "amount": amount, "currency": "USD"}
	it.order = &order{caller: cmp.Or(s.options["key"], green), path: "/v1/payments", key: s.subject, body: body, era: w.era}
	switch onChannel := s.options["via"] == "channel"; {
	case isWallet(from) && onChannel:
		parties := []object{{"key": "MSISDN", "value": w.phones[from]}, {"key": "ACCOUNTID", "value": to}}
		it.order.path, body = "/channel/collection", object{"payer": parties, "amount": usd(amount)}
	case isWallet(from):
		payer["institution"] = w.rail.id
	case onChannel:
		it.order.path, body = "/channel/transfer", object{"payer": w.channelParty(from), "payee": w.channelParty(to), "amount": usd(amount)}
	case s.verb == "schedule":
		body["executeAt"] = time.Now().Add(scheduleAhead).UTC().Format(time.RFC3339)
	}
	if s.options["wait"] == "confirm" {
		body["confirm"] = true
	}
	it.order.body = body
	isForeign := s.verb == "pay-limited" && from != "shop"
	it.money.mayDebit[from] = !isForeign
	w.submit(it)
}

func (w *world) send(o *order) response {
	o.scheme = cmp.Or(o.scheme, w.rail.id)
	return w.hub.post(o.caller, o.path, o.body, "Idempotency-Key", o.key, "X-CorrelationID", o.key, "X-Payment-Scheme", o.scheme)
}

// submit sends an item's order, for the first time or again.
func (w *world) submit(it *item) {
	var created struct{ ID, TransactionID string }
	isNew := it.id == "" || it.order.era != w.era
	isRevoked := it.order.caller == shopKey && w.revoked
	if got := w.send(it.order); !got.into(&created) {
		if !isNew && !isRevoked && got.status != http.StatusServiceUnavailable {
			w.fail(views, "the repeat of an accepted request is rejected", it.money, "%s: %s", it.name, got)
		}
		return
	}
	id := cmp.Or(created.ID, created.TransactionID)
	if isRevoked {
		w.fail(authority, "a revoked key is accepted", it.money, "%s", it.name)
	}
	if !isNew && id != it.id {
		w.fail(once, "a repeated request makes another payment", it.money, "%s was %s, and is now %s", it.name, it.id, id)
	}
	if isNew && it.kind == "order" {
		it.money.orders++
	}
	it.id, it.order.era, w.owners[id] = id, w.era, it.money
}

func (w *world) reuseKey(it *item, _ step) {
	other, body := *it.order, object{}
	text, err := json.Marshal(other.body)
	must(err)
	must(json.Unmarshal(text, &body))
	body["amount"], other.body = it.money.amount+1_00, body
	if got := w.send(&other); got.ok() {
		w.fail(once, "a key is accepted for another request", it.money, "%s", got)
	}
}

// mayBeCancelled includes a payment that an operator has ended while its rail may still pay.
func (w *world) mayBeCancelled(it *item) bool {
	return !w.paymentOf(it).final() || w.operationOf(it).isOpen()
}

func (w *world) cancel(it *item, _ step) {
	isAccepted := w.hub.post(it.order.caller, "/v1/payments/"+it.id+"/cancel", object{}).ok()
	if isAccepted && it.kind == "order" && it.cancelled != it.id {
		it.cancelled = it.id
		it.money.orders--
	}
}

// refund is the payee's wish to give money back. The refund of an assignment takes it back from the assignee.
func (w *world) refund(original *item, s step) {
	m, by := original.money, s.options["by"]
	caller := tenantOf(m.payee)
	if by == "shop" && caller == green {
		caller = shopKey
	}
	if caller != shopKey {
		m.mayDebit[m.payee] = true
		if s.options["fees"] != "" && caller == green && by != "operator" {
			m.mayDebit[feeAccount], m.mayDebit[taxAccount] = true, true
		}
	}
	for _, l := range w.paymentOf(original).Legs {
		if l.Side == "credit" && !isFeeAccount(l.Account) && (caller != shopKey || l.Account == "shop") {
			m.mayDebit[l.Account] = true
		}
	}
	m.mayDebit[partner] = true // A split returns its share.
	amount := m.amount / 2
	if s.options["amount"] != "half" {
		amount = parseCents(s.options["amount"])
	}
	path, body := "/v1/payments/"+original.id+"/refunds", object{}
	if amount > 0 {
		body["amount"] = usd(amount)
	}
	it := w.newItem(s.options["as"], "refund", m)
	back := w.rail.returnsOf(w.movementOf(original))
	if len(back) == 1 && back[0].amount == -back[0].undoes.amount && !w.isOverstated(back[0].undoes) {
		it.followsReversal = slices.ContainsFunc(w.paymentOf(original).Returns, func(r paymentReturn) bool {
			row := w.rail.byReceipt(r.ProviderReference) // An operator may have booked another one there by mistake.
			isTrue := row == back[0] || row == nil && !strings.HasPrefix(r.ProviderReference, inventedID)
			return isTrue && !w.isDismissed(r)
		})
	}
	switch {
	case by == "operator":
		holder := w.holderOf(w.paymentOf(original), w.whereaboutsOf(original.id))
		for account, change := range holder.postings() {
			m.mayDebit[account] = m.mayDebit[account] || change > 0 && !isFeeAccount(account)
		}
		w.adopt(it, func() { w.hub.act("/transfers/"+original.id+"/refund", body) })
		w.fromHolder[it.id] = !slices.Contains([]string{holder.ID, holder.transfer()}, w.paymentOf(it).Links.Original)
		return
	case by == "channel":
		path = "/channel/transfer/" + original.id + "/refund"
	case amount > 0:
		body["amount"] = amount
	}
	if s.options["fees"] != "" {
		body["returnFees"] = true
	}
	it.order = &order{caller: caller, path: path, key: it.name, body: body, era: w.era}
	w.submit(it)
}

// adopt gives an item the payment that an operator's action makes.
func (w *world) adopt(it *item, act func()) {
	before := w.payments
	act()
	w.observe()
	for _, p := range w.paymentsOf(it.money) {
		if p.Kind == it.kind && !slices.ContainsFunc(before, func(old *payment) bool { return old.ID == p.ID }) {
			it.id = p.ID
		}
	}
}

var batchActions = []action{
	{
		verb: "batch", weight: 4, names: "b", create: func(w *world, s step) { w.sendBatch(s.subject, s.options["rows"], s) },
		options: "rows=wes:26|wes:26|zoe:26|zoe:26|wes:26,zoe:26|zoe:26,wes:100 via=||channel " +
			"only=|wes start=|||||later rail=|pending|silent|rejected|rejected",
	},
	{
		verb: "resend", weight: 2, names: "b", options: "via=||channel approval=||later" + railResponses, fitsBatch: anyBatch,
		onBatch: func(w *world, b *batch, s step) { w.sendBatch(s.options["as"], rowsOf(b.rows), s) },
	},
	{
		verb: "pay-others", weight: 3, names: "b", options: "start=||later" + railResponses, fitsBatch: anyBatch,
		onBatch: func(w *world, b *batch, s step) {
			w.sendBatch(s.options["as"], strings.NewReplacer("wes", "zoe", "zoe", "wes").Replace(rowsOf(b.rows)), s)
		},
	},
	{
		verb: "correct", weight: 1, names: "b", options: "via=||channel approval=|later" + railResponses, fitsBatch: anyBatch,
		onBatch: func(w *world, b *batch, s step) {
			kept := filter(b.rows, func(row *item) bool { return row.money.amount != 10_00 })
			w.sendBatch(s.options["as"], strings.TrimSuffix("zoe:10,"+rowsOf(kept), ","), s)
		},
	},
	{
		verb: "pay-again", weight: 1, names: "b", options: railResponses, onBatch: (*world).payAgain,
		fitsBatch: func(_ *world, b *batch) bool { return len(b.rows) > 0 },
	},
	{verb: "repeat-batch", weight: 1, fitsBatch: func(_ *world, b *batch) bool { return b.order != nil }, onBatch: (*world).repeatBatch},
	{
		verb: "retry", weight: 8, names: "b", options: railResponses,
		fitsItem: func(w *world, row *item) bool {
			p := w.paymentOf(row)
			return row.batch != nil && row.batch.era == w.era && (p.State == aborted || len(p.Returns) > 0)
		},
		onItem: func(w *world, row *item, s step) {
			wasUnderWay := w.paymentOf(row).State == aborted && w.mayBePaid(row.money) // That attempt may fail just after the retry.
			if w.retry(row, s.options["as"]) == "" && !wasUnderWay {
				w.judgeRetry(last(w.batches), row.money)
			}
		},
	},
	{
		verb: "cancel-batch", weight: 2,
		fitsBatch: func(w *world, b *batch) bool {
			return slices.ContainsFunc(b.rows, func(row *item) bool { return !w.paymentOf(row).final() && row.status != "SKIPPED" })
		},
		onBatch: func(w *world, b *batch, _ step) {
			b.cancelled = w.hub.post(green, "/v1/batches/"+b.id+"/cancel", object{}).ok() || b.cancelled
		},
	},
}

func (w *world) repeatBatch(b *batch, _ step) {
	if id := batchID(w.send(b.order)); id != "" && id != b.id {
		w.fail(once, "a repeated request makes another batch", nil, "%s", b.name)
	}
}

// payAgain sends a file again on purpose, so its approver orders each wage once more.
func (w *world) payAgain(b *batch, s step) {
	w.sendBatch(s.options["as"], rowsOf(b.rows), parseStep("batch approval=later"))
	if again := w.batch(s.options["as"]); again != nil && w.hub.act("/batches/"+again.id+"/approve", object{}) == "" {
		for _, m := range again.debts {
			m.orders++
		}
	}
}

func anyBatch(_ *world, b *batch) bool { return len(b.rows) > 0 }

func rowsOf(rows []*item) string {
	var texts []string
	for _, row := range rows {
		texts = append(texts, row.money.payee+":"+row.money.amount.String())
	}
	return strings.Join(texts, ",")
}

func parseWage(wage string) (payee string, amount cents) {
	payee, text, _ := strings.Cut(wage, ":")
	return payee, parseCents(text)
}

func batchID(got response) string {
	var created struct{ ID, PollingPath string }
	got.into(&created)
	return cmp.Or(created.ID, uuidPattern.FindString(created.PollingPath))
}

// sendBatch pays wages such as "wes:26,zoe:26". The rows of /v1 have no reference, and those of a file have their debt's.
func (w *world) sendBatch(name, wages string, s step) {
	var payments, file []object
	var debts []*money
	for wage := range strings.SplitSeq(wages, ",") {
		payee, amount := parseWage(wage)
		m := w.debt(payee, amount)
		debts = append(debts, m)
		payments = append(payments, object{"from": w.party("ann"), "to": w.party(payee), "amount": m.amount, "currency": "USD"})
		file = append(file, object{
			"requestId": payee + "-" + m.amount.String(), "amount": m.amount, "currency": "USD",
			"debitParty":  []object{{"key": "msisdn", "value": w.phones["ann"]}},
			"creditParty": []object{{"key": "msisdn", "value": w.phones[payee]}},
		})
	}
	body, query := object{"payments": payments}, ""
	if s.options["start"] == "later" {
		at := time.Now().Add(scheduleAhead).UTC().Format(time.RFC3339)
		body["executeAt"], query = at, "?executeAt="+at
	}
	o := &order{caller: green, path: "/v1/batches", key: name, body: body}
	if s.options["via"] == "channel" {
		o.path, o.body = "/batchtransactions"+query, file
	}
	id := batchID(w.send(o))
	if id == "" {
		return
	}
	for _, m := range debts {
		// The hub compares the files of two days.
		if w.lastOrdered(m) < time.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly) || m.sentFrom != w.phones["ann"] {
			m.orders++
		}
		m.sentFrom = w.phones["ann"]
	}
	b := &batch{name: name, id: id, era: w.era, order: o, debts: debts, day: today()}
	w.batches = append(w.batches, b)
	if s.options["approval"] != "later" { // Otherwise a held batch waits until everything settles.
		w.release(b)
	}
}

// lastOrdered returns the day of the last file that had a wage, unless the hub has skipped that row.
func (w *world) lastOrdered(m *money) (day string) {
	for _, b := range w.batches {
		isSkipped := func(row *item) bool { return row.money == m && row.status == "SKIPPED" }
		if slices.Contains(b.debts, m) && !slices.ContainsFunc(b.rows, isSkipped) {
			day = b.day
		}
	}
	return day
}

// retry pays one row again. It returns "" or why the hub has refused.
func (w *world) retry(row *item, name string) (problem string) {
	got := w.send(&order{caller: green, path: "/batchtransactions/" + row.batch.id + "/retry", key: name, body: row.selection()})
	if !got.ok() {
		return got.String()
	}
	w.addBatch(name, batchID(got))
	var created struct{ HeldBatchID string }
	if got.into(&created); created.HeldBatchID != "" { // equal rows are one debt here, so the duplicate is discarded
		w.hub.post(green, "/v1/batches/"+created.HeldBatchID+"/cancel", object{})
	}
	return ""
}

// selection is the body of a retry that names a row.
func (it *item) selection() object {
	_, number, _ := strings.Cut(it.name, ".")
	return object{"rows": []object{{"row": json.Number(number)}}}
}

// addBatch records a new batch. If it is held, an operator has its new rows paid.
func (w *world) addBatch(name, id string) {
	b := &batch{name: name, id: id, era: w.era}
	w.batches = append(w.batches, b)
	w.release(b)
}

func (w *world) release(b *batch) {
	var shown struct{ State string }
	if w.hub.get(green, "/v1/batches/"+b.id).into(&shown); shown.State == "HELD" {
		if preview := w.hub.get(approver, "/api/v1/batches/"+b.id+"/preview"); strings.Contains(preview.body, `"holder":"bob"`) {
			w.fail(views, "an approver is shown a stranger as the payer", nil, "%s", b.name)
		}
		w.hub.act("/batches/"+b.id+"/approve-new-rows", object{})
	}
}
