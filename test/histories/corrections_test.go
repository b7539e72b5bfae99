//go:build integration || slow

package histories

import (
	"cmp"
	"slices"
)

var correctionActions = []action{
	{
		verb: "correct-credit", weight: 7, names: "k", onItem: (*world).correctCredit,
		options: "to=bob|bob|shop|suspense|position leg=|||last|fee|split amount=||half owed=||yes id=||first" + twoOperators,
		fitsItem: func(w *world, it *item) bool {
			p := w.paymentOf(it)
			return p.State == committed && (len(p.Returns) > 0 || slices.ContainsFunc(p.Legs, leg.isCustomersCredit))
		},
	},
	{
		verb: "undo", weight: 6, names: "k", onItem: (*world).undo,
		fitsItem: func(w *world, it *item) bool {
			return slices.Contains([]string{"assignment", "correction", "recovery", "return"}, it.kind) && w.paymentOf(it).State == committed
		},
	},
	{
		verb: "refund-holder", weight: 6, names: "r", options: "amount=||half" + railResponses, onItem: (*world).refundHolder,
		fitsItem: func(w *world, it *item) bool {
			hasMoved := func(p *payment) bool { return p.Kind != "refund" }
			return it.name == it.money.name && it.id != "" && slices.ContainsFunc(w.sequelsOf(w.paymentOf(it)), hasMoved)
		},
	},
	{
		verb: "recover-debt", weight: 8, names: "v", options: "from=|bob amount=||half", fitsItem: isOwed,
		onItem: func(w *world, it *item, s step) {
			r := w.receivableOf(it.money)
			account, amount := cmp.Or(s.options["from"], r.Account, "shop"), part(r.Owed.Amount, s)
			it.money.noteCharge(r, account, amount)
			w.adopt(w.newItem(s.options["as"], "recovery", it.money), func() { w.recoverDebt(r, account, amount) })
		},
	},
	{
		verb: "write-off-debt", weight: 8, names: "v", options: "amount=||half", fitsItem: isOwed,
		onItem: func(w *world, it *item, s step) {
			r := w.receivableOf(it.money)
			w.adopt(w.newItem(s.options["as"], "recovery", it.money), func() { w.writeOffDebt(r, part(r.Owed.Amount, s)) })
		},
	},
}

// The roles of the legs that are in the day's journal, and at no account.
const (
	roleReceivable = "receivable"
	roleWriteOff   = "write-off"
	rolePosition   = "position"
)

func (l leg) isInJournal() bool {
	return l.Role == roleReceivable || l.Role == roleWriteOff || l.Role == rolePosition
}

func (l leg) isCustomersCredit() bool {
	return l.Side == "credit" && l.Rail == "" && l.Tenant == green && l.Role != "fee" && l.Role != "exchange" && !l.isInJournal()
}

func (p *payment) has(side, role string) bool {
	return slices.ContainsFunc(p.Legs, func(l leg) bool { return l.Side == side && l.Role == role })
}

// part applies the option amount, which is half or a number.
func part(whole cents, s step) cents {
	if s.options["amount"] == "half" {
		return (whole + 1) / 2
	}
	return cmp.Or(parseCents(s.options["amount"]), whole)
}

// holding is a credit that still has some of a payment's money.
type holding struct {
	TransactionID, Leg, Role, TenantID, Account string
	Amount                                      struct{ Amount cents }
}

// holdingsOf returns where the hub shows the money of a payment and of its returns, at greenbank.
func (w *world) holdingsOf(p *payment) (all []*holding) {
	ids := []string{p.transfer()}
	for _, r := range p.Returns {
		if r.State == "booked" {
			ids = append(ids, r.Payment)
		}
	}
	for _, id := range ids {
		all = append(all, filter(w.whereaboutsOf(id).Held, func(h *holding) bool { return h.TenantID == green })...)
	}
	return all
}

// correctCredit moves an item's first holding, or the one with the role of the option leg, or else the last. Money that goes to the
// rail's position is a mistake, because it has come.
func (w *world) correctCredit(it *item, s step) {
	m, corrected := it.money, w.newItem(s.options["as"], "correction", it.money)
	held := w.holdingsOf(w.paymentOf(it))
	if len(held) == 0 {
		return
	}
	from := held[0]
	if leg := s.options["leg"]; leg != "" {
		from = cmp.Or(first(held, func(h *holding) bool { return h.Role == leg }), last(held))
	}
	body := object{"leg": from.Leg, "amount": part(from.Amount.Amount, s)}
	if to := s.options["to"]; to == suspense || to == rolePosition {
		body["to"] = to
	} else {
		body["account"], m.mayCredit[to] = to, true
	}
	if s.options["owed"] != "" {
		body["owed"] = true
	}
	m.mayDebit[from.Account] = true
	id := from.TransactionID
	if s.options["id"] == "first" && len(held) == 1 { // The hub finds the only holder itself.
		id = it.id
		delete(body, "leg")
	}
	w.adopt(corrected, func() { w.hub.act("/transfers/"+id+"/correct", body) })
	w.takesShare[corrected.id] = from.Role == "fee" || from.Role == "split"
}

// refundHolder gives the payer what the last holder has of its payment.
func (w *world) refundHolder(it *item, s step) {
	m, refund := it.money, w.newItem(s.options["as"], "refund", it.money)
	from := last(filter(w.holdingsOf(w.paymentOf(it)), (*holding).isPayees))
	if from == nil {
		return
	}
	body := object{"holder": from.TransactionID}
	refund.holder = from.TransactionID
	if s.options["amount"] != "" {
		body["amount"] = usd(part(from.Amount.Amount, s))
	}
	m.mayDebit[from.Account], m.mayDebit[partner] = true, true
	w.adopt(refund, func() { w.hub.act("/transfers/"+it.id+"/refund", body) })
	w.fromHolder[refund.id] = from.TransactionID != w.paymentOf(it).transfer()
}

// undo puts all that is left of an operator's payment back.
func (w *world) undo(it *item, s step) {
	p := w.paymentOf(it)
	it.money.allowUndo(p)
	undoing := w.newItem(s.options["as"], "correction", it.money)
	if p.Kind == "return" {
		undoing.kind = p.Kind
	}
	w.adopt(undoing, func() {
		if w.hub.act("/transfers/"+p.transfer()+"/correct", object{"to": "source"}) == "" {
			it.money.noteUndo(p)
		}
	})
}

func (m *money) allowUndo(p *payment) {
	for _, l := range p.Legs {
		m.mayDebit[l.Account] = m.mayDebit[l.Account] || l.Side == "credit"
		m.mayCredit[l.Account] = m.mayCredit[l.Account] || l.Side == "debit"
	}
}

func (m *money) noteUndo(p *payment) {
	if p.has("debit", roleWriteOff) {
		m.writtenOff -= p.Amount
	}
}

// receivable is an entry of the list of receivables. Account is the debtor's, if it has one.
type receivable struct {
	TransactionID, Leg, Account string
	Owed                        struct{ Amount cents }
	Since                       int64
}

func (w *world) listReceivables() []*receivable {
	return list[*receivable](w.hub, operator, "/api/v1/receivables?")
}

func (w *world) receivableOf(m *money) *receivable {
	return first(w.receivables, func(r *receivable) bool { return w.owners[r.TransactionID] == m })
}

func isOwed(w *world, it *item) bool { return w.receivableOf(it.money) != nil }

func (w *world) recoverDebt(r *receivable, account string, amount cents) {
	w.owners[r.TransactionID].mayDebit[account] = true
	a, refusal := w.hub.request("/transfers/"+r.TransactionID+"/recover", object{"leg": r.Leg, "account": account, "amount": amount})
	if refusal == "" && r.Account != "" && a.Action.TypedEffect.warns("not-the-debtor") != (account != r.Account) {
		w.fail(authority, "the approver of a recovery is misled about the debtor", w.owners[r.TransactionID], "%s pays for %s: %s",
			account, r.Account, a.Action.Effect)
	}
}

func (w *world) writeOffDebt(r *receivable, amount cents) {
	if w.hub.act("/transfers/"+r.TransactionID+"/write-off", object{"leg": r.Leg, "amount": amount}) == "" {
		w.owners[r.TransactionID].noteDebtWrittenOff(r, amount)
	}
}

// noteCharge records what an approver has charged to another account than the debtor's, which so keeps it. r may be nil.
func (m *money) noteCharge(r *receivable, account string, amount cents) {
	if r != nil && r.Account == account {
		return
	}
	m.charged[account] += amount
	if r != nil && r.Account == m.payer {
		m.givenUp += amount
	}
}

func (m *money) noteDebtWrittenOff(r *receivable, amount cents) {
	m.writtenOff += amount
	if r != nil && r.Account == m.payer {
		m.givenUp += amount
	}
}
