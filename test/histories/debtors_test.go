//go:build integration || slow

package histories

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

var debtorActions = []action{{
	verb: "debtor-withdraws", weight: 12, names: "p", options: "after=|cash|deposit to=wes|cat amount=10|26", create: (*world).withdrawInDebt,
	fitsWorld: func(w *world) bool { return w.debtor() != "" },
}}

// debtorsLag is how long a node may take to learn of a debt.
const debtorsLag = 2 * time.Second

// debtor returns a customer of greenbank who owes something, or "".
func (w *world) debtor() string {
	isCustomers := func(r *receivable) bool { return firstPhones[r.Account] != "" && tenantOf(r.Account) == green }
	return cmp.Or(first(w.receivables, isCustomers), &receivable{}).Account
}

// withdrawInDebt has a debtor pay as soon as it has got the amount and the fee. If that is accepted although the debt stays open, the
// hub has not collected first.
func (w *world) withdrawInDebt(s step) {
	time.Sleep(debtorsLag)
	debtor, c := w.debtor(), w.cores[green]
	if debtor == "" {
		return
	}
	debts := filter(w.receivables, func(r *receivable) bool { return r.Account == debtor })
	funds := parseCents(s.options["amount"]) + 4_00
	switch s.options["after"] {
	case "cash":
		c.with(func() { c.withdrawn[debtor] -= funds })
	case "deposit":
		w.deposit(parseStep(fmt.Sprintf("deposit %s.deposit from=zoe to=%s amount=%s", s.subject, debtor, funds)))
		time.Sleep(100 * time.Millisecond)
	}
	w.pay(parseStep(fmt.Sprintf("%s from=%s", s, debtor)))
	w.observe()
	it := w.item(s.subject)
	if !slices.ContainsFunc(w.entries(), func(e entry) bool { return e.Account == debtor && w.ownerOf(e.Reference) == it.money }) {
		return
	}
	w.observe()
	for _, r := range w.receivables {
		if slices.ContainsFunc(debts, func(old *receivable) bool { return old.TransactionID == r.TransactionID && old.Leg == r.Leg }) {
			w.fail(owed, "a debtor pays before its debt is collected", nil, "%s has made %s, and owes %s", debtor, it.name, r.Owed.Amount)
		}
	}
}
