//go:build integration || slow

package histories

import (
	"cmp"
	"net/http"
	"strings"
	"time"
)

// reports is how the rail tells the hub. Without a report the hub learns it from its next query, or from a statement.
const reports = "by=callback|push|"

var railActions = []action{
	{
		verb: "deposit", weight: 3, names: "d", create: (*world).deposit,
		options: "from=zoe to=shop typed=|typo row=||both|both|other notified=|no validated=|||yes" + amounts,
	},
	{
		verb: "notify", weight: 4, options: "account=||alias|blank", onItem: (*world).notify,
		fitsItem: func(w *world, it *item) bool {
			m := w.movementOf(it)
			return m != nil && m.amount > 0
		},
	},
	{
		verb: "rail-pays", weight: 5, options: reports,
		fitsItem: func(w *world, it *item) bool { return w.operationOf(it).isOpen() && !w.operationOf(it).bounced },
		onItem:   func(w *world, it *item, s step) { w.resolve(w.operationOf(it), done, s.options["by"]) },
	},
	{
		verb: "rail-rejects", weight: 3, options: reports,
		fitsItem: func(w *world, it *item) bool { return w.operationOf(it).isOpen() },
		onItem:   func(w *world, it *item, s step) { w.resolve(w.operationOf(it), rejected, s.options["by"]) },
	},
	{
		verb: "rail-keeps-quiet", weight: 2, options: "outcome=done|rejected", onItem: (*world).keepQuiet,
		fitsItem: func(w *world, it *item) bool {
			// Without a statement of that day, nothing could show that the money has not moved.
			hasStatement := len(w.days) == 1 && w.rail.statement(w.rail.id, today(), false) != ""
			o := w.operationOf(it)
			return o.isOpen() && !o.bounced && o.rail == "" && w.paymentOf(it).final() && hasStatement
		},
	},
	{
		verb: "succeed-late", weight: 3, options: reports,
		fitsItem: func(w *world, it *item) bool {
			o := w.operationOf(it)
			return o != nil && o.state == rejected && !o.bounced
		},
		onItem: func(w *world, it *item, s step) { w.succeedLate(w.operationOf(it), it.money, s) },
	},
	{
		verb: "former-rail-pays", weight: 6, options: "by=callback|push",
		fitsItem: func(w *world, it *item) bool { return w.formerAttemptOf(it) != nil },
		onItem:   func(w *world, it *item, s step) { w.succeedLate(w.formerAttemptOf(it), it.money, s) },
	},
	{
		verb: "rail-returns", weight: 5, options: "amount=||half " + reports + "|", onItem: (*world).giveBack,
		fitsItem: func(w *world, it *item) bool { return w.movementOf(it) != nil && w.rail.left(w.movementOf(it)) > 0 },
	},
	{
		verb: "report", weight: 4, options: "by=callback|push which=||first",
		fitsItem: func(w *world, it *item) bool {
			m := w.movementOf(it)
			return m != nil && (m.operation != nil || len(w.rail.returnsOf(m)) > 0)
		},
		onItem: func(w *world, it *item, s step) {
			m := w.movementOf(it)
			all := w.rail.returnsOf(m)
			if m.operation != nil {
				all = append([]*movement{m}, all...)
			}
			if s.options["which"] == "first" {
				all = all[:1]
			}
			w.report(m.operation, last(all).report(), s.options["by"])
		},
	},
}

// deposit is money that a customer sends to the tenant's paybill. Its row has the receipt, another reference, or both.
func (w *world) deposit(s step) {
	if s.options["validated"] != "" && !w.isValid(s) {
		return
	}
	m := w.newMoney(s.subject, s.options["from"], s.options["to"], parseCents(s.options["amount"]))
	m.orders = 1
	it := w.newItem(s.subject, "deposit", m)
	w.rail.with(func() {
		it.deposit = w.rail.move("RCP", movement{text: "Paybill", wallet: m.payer, amount: m.amount, money: m})
	})
	it.typed = cmp.Or(s.options["typed"], m.payee)
	if s.options["row"] != "" {
		it.deposit.reference = strings.Replace(it.deposit.receipt, "RCP", "BNK", 1)
	}
	if s.options["row"] == "both" || s.options["row"] == "other" && !w.hasOpaqueRows() {
		it.deposit.text += " " + it.deposit.receipt
	}
	if s.options["notified"] != "no" {
		w.notify(it, step{})
	}
}

// isValid asks the hub about a deposit, as a rail does before it takes the money.
func (w *world) isValid(s step) bool {
	var verdict struct{ Valid bool }
	w.hub.post(adapter, "/rails/validations/greenbank/"+w.rail.id, object{
		"providerReference": "ASK-" + s.subject, "account": cmp.Or(s.options["typed"], s.options["to"]),
		"payer":  object{"partyIdType": "MSISDN", "partyIdentifier": w.phones[s.options["from"]]},
		"amount": usd(parseCents(s.options["amount"])),
	}).into(&verdict)
	if verdict.Valid && s.options["typed"] != "" {
		w.fail(views, "a deposit for a mistyped account is valid", nil, "%s", s.subject)
	}
	return verdict.Valid
}

// notify reports the receipt of a deposit or a collection as an incoming payment.
func (w *world) notify(it *item, s step) {
	m := w.movementOf(it)
	m.notified = true
	account := cmp.Or(it.typed, it.money.payee)
	switch {
	case s.options["account"] == "blank":
		account = ""
	case s.options["account"] == "alias" && m.operation != nil:
		account = m.operation.Alias
	}
	report := object{
		"providerReference": m.receipt, "account": account, "amount": usd(cmp.Or(m.reported, m.amount)),
		"payer": object{"partyIdType": "MSISDN", "partyIdentifier": w.phones[m.wallet]},
	}
	if w.settings.options["reports"] != "undated" || time.Since(m.at) > retention { // The contract requires the date of old money.
		report["paidAt"] = m.at
	}
	w.hub.post(adapter, "/rails/incoming/greenbank/"+w.rail.id, report)
}

func (w *world) resolve(o *operation, state, by string) {
	var outcome object
	w.rail.with(func() {
		w.rail.resolve(o, state)
		w.rail.execute(o)
		outcome, o.unreported = w.rail.outcome(o), by == ""
	})
	w.report(o, outcome, by)
}

func (w *world) succeedLate(o *operation, m *money, s step) {
	m.excuse = "the rail has executed an operation that it had rejected"
	m.doubleExcuse, w.unmatchedAt = m.excuse, time.Now()
	w.resolve(o, done, s.options["by"])
}

// formerAttemptOf returns the operation that the first rail has rejected before the second got an item's payment, or nil.
func (w *world) formerAttemptOf(it *item) *operation {
	return first(w.rail.operations, func(o *operation) bool {
		return w.transferOf(o) == w.paymentOf(it).transfer() && w.hasFailedOver(o) && !o.bounced
	})
}

// keepQuiet ends an operation that an operator has decided, and never reports how.
func (w *world) keepQuiet(it *item, s step) {
	o := w.operationOf(it)
	w.rail.with(func() {
		w.rail.resolve(o, s.options["outcome"])
		o.isMute = true
	})
}

func (w *world) giveBack(it *item, s step) {
	original := w.movementOf(it)
	amount := w.rail.left(original)
	if s.options["amount"] == "half" {
		amount = min(amount, (abs(original.amount)+1)/2)
	}
	it.money.reversed = it.money.reversed || original.amount > 0
	var back *movement
	w.rail.with(func() { back = w.rail.giveBack(original, amount) })
	w.report(original.operation, back.report(), s.options["by"])
}

// report calls the hub back or pushes an outcome. A deposit has no operation, so its return is always pushed.
func (w *world) report(o *operation, outcome object, by string) {
	if outcome == nil {
		w.rail.with(func() { outcome = w.rail.outcome(o) })
	}
	switch {
	case by == "":
	case by == "callback" && o != nil && o.submission == "":
		r, err := http.NewRequestWithContext(w.hub.t.Context(), http.MethodPost, o.CallbackURL, strings.NewReader("{}"))
		must(err)
		got := send(r)
		w.hub.trace("    the callback gets %s", got)
		if got.status == 0 {
			stop("a callback does not reach the hub: %s", got)
		}
	default:
		rail := w.rail.id
		if o != nil {
			outcome["reference"], rail = o.reference, cmp.Or(o.rail, rail)
		}
		if w.hub.post(adapter, "/rails/results/greenbank/"+rail, outcome).status == http.StatusAccepted {
			w.unmatchedAt = time.Now()
		}
	}
}
