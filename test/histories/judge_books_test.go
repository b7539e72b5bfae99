//go:build integration || slow

package histories

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// judgeCollections requires the hub to take a debtor's funds by itself. It looks at older receivables too rarely to wait for that.
func (w *world) judgeCollections() {
	isDue := func(r *receivable) bool {
		return !w.uncollected[r.TransactionID] && time.Since(time.UnixMilli(r.Since)) < 10*time.Minute && w.funds(r.Account) > 0
	}
	if !slices.ContainsFunc(w.receivables, isDue) {
		return
	}
	within(2*time.Minute, func() bool { return !slices.ContainsFunc(w.listReceivables(), isDue) })
	w.finishPayments()
	for _, r := range filter(w.receivables, isDue) {
		w.uncollected[r.TransactionID] = true
		w.fail(owed, "a debtor's funds are not collected", w.owners[r.TransactionID], "%s owes %s", r.Account, r.Owed.Amount)
	}
}

// suspenseItem is an entry of the suspense list.
type suspenseItem struct {
	TransactionID string
	Details       struct {
		Suspense []struct{ Remaining struct{ Amount cents } }
	}
}

func (w *world) inSuspense() (balance cents) {
	for _, e := range w.entries() {
		if e.Account == suspense {
			balance += e.change()
		}
	}
	return balance
}

func (w *world) judgeSuspense() {
	balance, listed := w.inSuspense(), cents(0)
	for _, s := range list[suspenseItem](w.hub, operator, "/api/v1/suspense?") {
		for _, part := range s.Details.Suspense {
			listed += part.Remaining.Amount
		}
	}
	if balance != listed {
		w.fail(books, "the suspense account differs from its open items", nil, "it has %s, and they add up to %s", balance, listed)
	}
}

// judgeJournal compares the sum of the days' journals with greenbank's ledger. A journal leaves out the payments that are not final.
func (w *world) judgeJournal() {
	ledger, journal := map[string]cents{}, map[string]cents{}
	isOpen := func(reference string) bool {
		return slices.ContainsFunc(w.payments, func(p *payment) bool { return !p.final() && strings.HasPrefix(reference, p.transfer()) })
	}
	accounts := map[string]string{suspense: "suspense", feeAccount: "fee-income", taxAccount: "fee-income", "cat": "tenant:" + blue}
	for _, e := range w.entries() {
		if !isOpen(e.Reference) {
			ledger[cmp.Or(accounts[e.Account], "customers")] += e.change()
		}
	}
	for _, c := range append(slices.Collect(maps.Values(w.cores)), w.further.savings) {
		var holds map[string]entry
		c.with(func() { holds = maps.Clone(c.holds) })
		for _, hold := range holds {
			if !isOpen(hold.Reference) {
				w.fail(books, "money stays held for a final payment", w.ownerOf(hold.Reference), "%s", hold.Reference)
			}
		}
	}
	for _, day := range w.days {
		var shown struct {
			Journal []struct {
				LedgerAccount, Currency string
				Debit, Credit           cents
			}
			OpenItems []struct{ Reference, Amount string }
		}
		w.hub.get(operator, "/api/v1/day-closes/greenbank/"+day).into(&shown)
		// Otherwise a row and its payment may be of different days, or of different ids of the rail.
		if len(shown.OpenItems) > 0 && len(w.days) == 1 && w.rail.id == firstRail {
			w.fail(books, "the day's close has open items", nil, "%v", shown.OpenItems)
		}
		for _, line := range shown.Journal {
			account := line.LedgerAccount
			if rail, isPosition := strings.CutPrefix(account, "rail:"); isPosition {
				account = positionOf(rail)
			}
			journal[account] += inDollars(line.Credit-line.Debit, line.Currency)
		}
	}
	if !slices.ContainsFunc(w.payments, func(p *payment) bool { return !p.final() }) { // The check of the ending reports any other.
		w.judgePositions(journal, ledger)
		w.judgeExportedFees(journal["fee-income"])
	}
}

// judgePositions compares each account of the journal with the books of its place. A credit is positive. No receivable may be left.
func (w *world) judgePositions(journal, ledger map[string]cents) {
	for _, moved := range w.allMovements() {
		ledger[positionOf(moved.rail)] -= moved.amount
	}
	ledger["rail"] += w.rail.keptCopies()
	ledger["write-offs"] -= w.rail.keptCopies()
	for _, m := range w.monies {
		ledger["write-offs"] -= m.loss()
	}
	accounts := slices.AppendSeq(slices.Collect(maps.Keys(journal)), maps.Keys(ledger))
	slices.Sort(accounts)
	for _, account := range slices.Compact(accounts) {
		if journal[account] != ledger[account] {
			w.fail(books, "the journal differs from the books at "+account, nil, "it has %s, and they have %s", journal[account], ledger[account])
		}
	}
}

// positionOf names a rail's account in the journal. The first rail may have had two ids.
func positionOf(rail string) string {
	if rail == secondRail {
		return "the second rail"
	}
	return "rail"
}
