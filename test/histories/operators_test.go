//go:build integration || slow

package histories

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

var operatorActions = []action{
	{
		verb: "decide", weight: 10, options: "outcome=done|rejected", onItem: (*world).decide,
		fitsItem: func(w *world, it *item) bool { return w.operationOf(it).isOpen() && !w.paymentOf(it).final() },
	},
	{
		verb: "book-return", weight: 4, onItem: (*world).bookReturn,
		fitsItem: func(w *world, it *item) bool {
			if o := w.operationOf(it); o.isOpen() {
				return o.Kind == "payout" && w.paymentOf(it).State == committed
			}
			return it.id != "" && len(w.rail.returnsOf(w.movementOf(it))) > 0
		},
	},
	{
		verb: "assign", weight: 10, names: "a", options: "to=shop|bob amount=||half",
		fitsItem: func(w *world, it *item) bool { return it.id != "" && w.wentToSuspense(it) },
		onItem: func(w *world, it *item, s step) {
			it.money.mayCredit[s.options["to"]] = true
			body := object{"account": s.options["to"]}
			if s.options["amount"] == "half" {
				body["amount"] = it.money.amount / 2
			}
			w.adopt(w.newItem(s.options["as"], "assignment", it.money), func() { w.hub.act("/transfers/"+it.id+"/assign", body) })
		},
	},
	{
		verb: "draft-retry", weight: 4, names: "b", options: railResponses, onItem: (*world).draftRetry,
		fitsItem: func(w *world, row *item) bool {
			return row.batch != nil && row.batch.era == w.era && w.paymentOf(row).State == aborted
		},
	},
	{
		verb: "refund-anyway", weight: 8, names: "r", options: railResponses, onItem: (*world).refundAnyway,
		fitsItem: func(w *world, it *item) bool {
			return it.kind == "refund" && !it.repeated && w.paymentOf(it).State == aborted && w.operationOf(it).isOpen()
		},
	},
	{
		verb: "undo-assignment", weight: 8, names: "r", options: "amount=||half by=|operator", onItem: (*world).refund,
		fitsItem: func(w *world, it *item) bool { return it.kind == "assignment" && w.paymentOf(it).State == committed },
	},
	{
		verb: "statement", weight: 1, options: "file=|replaced|short",
		fitsWorld: func(w *world) bool { return w.rail.statement(w.rail.id, today(), false) != "" },
		onWorld:   func(w *world, s step) { w.upload(today(), s.options["file"]) },
	},
	{verb: "withdraw", weight: 2, fitsWorld: func(w *world) bool { return len(w.statements) > 0 }, onWorld: (*world).withdraw},
	{verb: "credit-row", weight: 8, fitsItem: hasRow(+1), onItem: bookRow("credit")},
	{verb: "return-row", weight: 3, fitsItem: hasReturnRow, onItem: bookRow("return")},
	{verb: "write-off", weight: 2, fitsItem: hasRow(0), onItem: bookRow("write-off")},
	{
		verb: "reverse-booking", weight: 4,
		fitsItem: func(_ *world, it *item) bool { return it.booked != "" },
		onItem: func(w *world, it *item, _ step) {
			w.hub.act("/breaks/reverse", object{"ids": []string{it.booked}})
			it.booked = ""
		},
	},
	{
		verb: "revoke-key", weight: 1, fitsWorld: func(w *world) bool { return !w.revoked && len(w.played) > 15 },
		onWorld: func(w *world, _ step) {
			w.hub.run("", "apikey", "revoke", shopKey, "--file", w.hub.path("keys.json"))
			w.revoked = true
		},
	},
}

func (w *world) wentToSuspense(it *item) bool {
	for _, l := range w.paymentOf(it).Legs {
		if l.Account == suspense && l.Side == "credit" && l.State == done {
			return true
		}
	}
	return false
}

// decide is a guess: the rail has not decided yet, so a later step makes it right or wrong.
func (w *world) decide(it *item, s step) {
	o := w.operationOf(it)
	_, name, _ := strings.Cut(o.reference, ":")
	path, body := "/transfers/"+it.id+"/decide", object{"decision": s.options["outcome"], "operation": name}
	if o.state == silent {
		within(time.Minute, func() bool { // a request without a response can be decided only after its deadline
			var p payment
			return w.hub.get(green, "/v1/payments/"+it.id).into(&p) && p.State == inDoubt
		})
		w.observe()
	}
	shown, problem := w.hub.actAtRisk(path, body)
	if o.Kind == "collect" && s.options["outcome"] == done && !strings.Contains(shown, "credited twice") {
		return // It has no receipt yet, so its approver must know that a report of the same money cannot be recognized.
	}
	if problem == "" && strings.Contains(shown, "a later outcome from there overrides the decision") {
		it.money.excuse = "the approver was shown that the rail may contradict the decision"
	}
}

// draftRetry retries a row with an approver, who can free a row that its rail may still pay.
func (w *world) draftRetry(row *item, s step) {
	var draft struct{ BatchID string }
	if !w.hub.post(operator, "/api/v1/batches/"+row.batch.id+"/retry", row.selection(), "X-CorrelationID", s.options["as"]).into(&draft) {
		return
	}
	var preview struct{ Rows []struct{ Risk string } }
	within(5*time.Second, func() bool { return w.hub.get(approver, "/api/v1/batches/"+draft.BatchID+"/preview").into(&preview) })
	if len(preview.Rows) > 0 && preview.Rows[0].Risk != "" {
		row.money.doubleExcuse = "the approver was shown: " + preview.Rows[0].Risk
	}
	w.addBatch(s.options["as"], draft.BatchID)
}

// refundAnyway repeats a refund that an operator has rejected, and that its rail may still pay.
func (w *world) refundAnyway(earlier *item, s step) {
	p := w.paymentOf(earlier)
	path := "/transfers/" + p.Links.Original + "/refund"
	body := object{"amount": usd(w.repeatable(p)), "despite": p.transfer(), "reason": "a history"}
	if earlier.holder != "" {
		body["holder"] = earlier.holder
	}
	got := w.hub.post(operator, "/api/v1"+path+"?dryRun=true", body)
	if strings.Contains(got.body, "dismiss its exception") && w.dismissInventions(earlier.money) {
		got = w.hub.post(operator, "/api/v1"+path+"?dryRun=true", body)
	}
	w.observe()
	original := w.paymentNamed(p.Links.Original)
	if original.State == inDoubt { // Its rail has denied the money since.
		if got.ok() {
			w.fail(authority, "a payment in doubt is refunded again", earlier.money, "%s", p.ID)
		}
		return
	}
	reversesOriginal := func(m *movement) bool { return m.undoes != nil && w.standsFor(original, m.undoes) }
	if slices.ContainsFunc(w.rail.movements, reversesOriginal) && strings.Contains(got.body, "the rail has reported a reversal") {
		return
	}
	if !got.ok() {
		w.fail(owed, "an approver cannot repeat a rejected refund", earlier.money, "%s: %s", p.ID, got)
		return
	}
	earlier.repeated = true
	w.adopt(w.newItem(s.options["as"], "refund", earlier.money), func() {
		if shown, problem := w.hub.actAtRisk(path, body); !strings.Contains(shown, "may still pay it") {
			w.fail(authority, "the approver of a repeated refund is not shown its risk", earlier.money, "%s: %s", p.ID, problem)
		}
	})
}

// bounce begins the id that an operator makes up for a return.
const bounce = "BOUNCED-"

// bookReturn reports the rail's latest return. For a payout that is done only by a decision, the operator has seen the money bounce.
func (w *world) bookReturn(it *item, _ step) {
	body := object{"returnId": bounce + it.name}
	if o := w.operationOf(it); o.isOpen() {
		o.bounced = true
	} else {
		body = last(w.rail.returnsOf(w.movementOf(it))).returnRequest()
	}
	w.hub.act("/transfers/"+it.id+"/return", body)
}

// ifChanged is the kind of file that replaces the day's statement only if the hub has another one.
const ifChanged = "if-changed"

// upload reconciles a day with the rails' statements, if they have rows.
func (w *world) upload(day, file string) {
	if slices.ContainsFunc(w.rail.movements, func(m *movement) bool { return m.rail == secondRail && m.day == day }) {
		w.uploadOf(secondRail, day, ifChanged)
	}
	w.uploadOf(w.rail.id, day, file)
}

func (w *world) uploadOf(rail, day, file string) {
	body := object{"tenantId": green, "date": day}
	var content string
	w.rail.with(func() { content = w.rail.statement(rail, day, file == "short") })
	// Only a statement without rows shows that a quiet day has had no money.
	if content == "" && (w.isSettling && !w.isTrue(nil) || w.uploaded[rail+day] != "") {
		content = statementHeader
	}
	if content != "" && (file != ifChanged || content != w.uploaded[rail+day]) {
		if file != "short" && content != statementHeader {
			w.withdrawWider(rail, day, content)
		}
		w.uploaded[rail+day] = content
		body["statement"] = object{"rail": rail, "content": []byte(content), "replace": file != ""}
	}
	var run struct {
		ID, State, Error string
		Held             *struct{}
	}
	if got := w.hub.post(operator, "/api/v1/reconciliations", body); !got.into(&run) {
		stop("the reconciliation is refused: %s", got)
	}
	within(3*time.Minute, func() bool {
		w.hub.read(operator, "/api/v1/reconciliations/"+run.ID, &run)
		return run.State != "RUNNING"
	})
	if body["statement"] != nil {
		w.statements = append(w.statements, statementFile{run.ID, run.ID, rail, day, content})
	}
	if run.Held != nil { // it replaces a statement with open breaks
		accepted, refusal := w.hub.request("/reconciliations/"+run.ID+"/accept", object{})
		if run.Error = refusal + accepted.problem(); run.Error == "" {
			w.statements[len(w.statements)-1].storedBy = "accepted-" + accepted.Action.ID
			return
		}
	}
	if run.State == "RUNNING" || run.State == "FAILED" {
		w.fail(books, "a day cannot be reconciled", nil, "%s is %s: %s", day, run.State, run.Error)
	}
}

// repeatable is the amount of a rejected refund, or what is left of its original if the rail has paid other refunds late.
func (w *world) repeatable(refund *payment) cents {
	original := w.paymentNamed(refund.Links.Original)
	left := original.Amount
	for _, other := range w.payments {
		isSibling := other.Kind == "refund" && other.ID != refund.ID && other.Links.Original == refund.Links.Original
		if isSibling && other.State == inDoubt && w.hasOwnMovement(other) {
			left -= other.Amount
		}
	}
	if left == original.Amount || left <= 0 {
		return refund.Amount
	}
	return min(refund.Amount, left)
}

// statementFile names an uploaded statement by the run that has read it. Another run stores one that was held.
type statementFile struct{ run, storedBy, rail, day, content string }

// withdrawWider takes a day's statements out, last first, if one has a currency that their new version lacks. That would not replace it.
func (w *world) withdrawWider(rail, day, content string) {
	isOfDay := func(s statementFile) bool { return s.rail == rail && s.day == day }
	isWider := func(s statementFile) bool {
		isLost := func(currency string) bool {
			return strings.Contains(s.content, currency) && !strings.Contains(content, currency)
		}
		return isOfDay(s) && (isLost(",USD") || isLost(",EUR"))
	}
	if !slices.ContainsFunc(w.statements, isWider) {
		return
	}
	for _, s := range slices.Backward(filter(w.statements, isOfDay)) {
		w.hub.act("/reconciliations/"+s.storedBy+"/withdraw", object{}) // It may be replaced already.
	}
	w.statements = slices.DeleteFunc(w.statements, isOfDay)
}

// withdraw takes the latest statement out by mistake. The next upload of its day sends it again.
func (w *world) withdraw(step) {
	latest := w.statements[len(w.statements)-1]
	w.statements = w.statements[:len(w.statements)-1]
	w.hub.act("/reconciliations/"+latest.run+"/withdraw", object{})
	delete(w.uploaded, latest.rail+latest.day)
}

// difference is a break of a reconciliation.
type difference struct {
	ID    string
	Break struct {
		Kind, TransactionID, Detail string
		Item                        struct {
			Row            string `json:"id"`
			Reference, Key string
			// Amount is what the provider has beyond the hub.
			Amount   cents
			Currency string
		}
	}
}

func (w *world) openBreaks() []*difference {
	return list[*difference](w.hub, operator, "/api/v1/breaks?state=OPEN&")
}

// rowOf returns the movement of an item that most likely has a break: its latest return, or else the deposit or the collection.
func (w *world) rowOf(it *item) *movement {
	m := w.movementOf(it)
	if m = cmp.Or(last(w.rail.returnsOf(m)), m); m == nil || m.rail != w.rail.id || m.day == nextDay {
		return nil
	}
	if m.undoes == nil && w.paymentOf(it).State == committed && m.reference == m.receipt {
		return nil
	}
	return m
}

// hasRow selects the items whose row has money in, or any amount for 0.
func hasRow(sign cents) func(*world, *item) bool {
	return func(w *world, it *item) bool {
		m := w.rowOf(it)
		return m != nil && m.amount*sign >= 0 && it.booked == ""
	}
}

func hasReturnRow(w *world, it *item) bool {
	return hasRow(0)(w, it) && w.rowOf(it).undoes != nil && it.id != ""
}

// bookRow uploads the statement, and books the item's row if that has a break.
func bookRow(as string) func(*world, *item, step) {
	return func(w *world, it *item, _ step) {
		m := w.rowOf(it)
		w.upload(m.day, ifChanged)
		d := first(w.openBreaks(), func(d *difference) bool { return d.Break.Item.Reference == m.reference })
		if d == nil {
			return
		}
		body := object{"ids": []string{d.ID}, "as": as}
		switch {
		case as == "return":
			body["transactionId"] = it.id
		case as == "credit" && m.undoes != nil && it.kind != "refund":
			body["account"] = it.money.payer
		case as == "credit":
			body["account"] = it.money.payee
		}
		shown, problem := w.hub.actAtRisk("/breaks/book", body)
		if problem != "" {
			return
		}
		warned := as == "credit" && m.undoes != nil && strings.Contains(shown, "may be the return of")
		it.money.creditedAsNew = it.money.creditedAsNew || warned
		if warned && body["account"] == "shop" { // The tenant's flow splits all new money of the shop.
			it.money.mayCredit[partner] = true
		}
		it.booked = d.ID
		if as == "write-off" {
			it.money.noteWriteOff(d)
		}
	}
}

func (m *money) noteWriteOff(d *difference) {
	m.rowsWrittenOff[d.ID] = inDollars(d.Break.Item.Amount, d.Break.Item.Currency)
}

// forgetReversedWriteOffs keeps those that no operator has reversed, and that no restore has lost.
func (w *world) forgetReversedWriteOffs() {
	for _, m := range w.monies {
		maps.DeleteFunc(m.rowsWrittenOff, func(id string, _ cents) bool {
			var shown struct{ Booked, Reversed bool }
			w.hub.get(operator, "/api/v1/breaks/"+id).into(&shown)
			return !shown.Booked || shown.Reversed
		})
	}
}
