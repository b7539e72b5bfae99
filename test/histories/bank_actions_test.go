//go:build integration || slow

package histories

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"
)

var bankActions = []action{
	{verb: "execute-twice", weight: 8, options: "recall=|at-once", fitsItem: mayBeExecutedTwice, onItem: (*world).executeTwice},
	{
		verb: "recall-copies", weight: 8, onItem: func(w *world, it *item, _ step) { w.recall(w.operationOf(it).submission) },
		fitsItem: func(w *world, it *item) bool {
			o := w.operationOf(it)
			return o != nil && slices.ContainsFunc(w.rail.copiesOf(o.submission), w.isRecallable)
		},
	},
	{
		verb: "repeat-entries", weight: 3, fitsWorld: func(w *world) bool { return w.rail.isBank() && len(w.rail.operations) > 0 },
		onWorld: func(w *world, _ step) {
			maps.DeleteFunc(w.uploaded, func(key, _ string) bool { return strings.HasPrefix(key, carriedEntry) })
		},
	},
}

// carriedEntry begins the keys of world.uploaded that stand for the bank's entries.
const carriedEntry = "entry "

// carryEntries has an operator upload the bank's entries that the hub lacks. After a restore that is all of them.
func (w *world) carryEntries() {
	if !w.rail.isBank() {
		return
	}
	var entries []object
	var references []string
	w.rail.with(func() {
		for _, m := range w.rail.bookedRows() {
			if entry := w.rail.entryOf(m); entry != nil && w.isCurrent(m) && w.uploaded[carriedEntry+m.reference] == "" {
				entries, references = append(entries, entry), append(references, m.reference)
			}
		}
	})
	if len(entries) == 0 {
		return
	}
	content, err := json.Marshal(object{"movements": entries})
	must(err)
	// The hub rejects a file whose effect has changed before its approval. The operator then uploads it again.
	for range 3 {
		if w.hub.act("/rails/"+green+"/"+w.rail.id+"/responses", object{"name": "entries.json", "content": content}) == "" {
			for _, reference := range references {
				w.uploaded[carriedEntry+reference] = today()
			}
			w.unmatchedAt = time.Now() // The file may become an exception.
			time.Sleep(1500 * time.Millisecond)
			return
		}
	}
	stop("the bank's entries cannot be uploaded: %s", content)
}

// isCurrent reports whether a row has the rail's present id, and is from after the last retention.
func (w *world) isCurrent(m *movement) bool {
	return m.rail == w.rail.id && time.Since(m.at) < retention
}

func (w *world) isRecallable(r *bankRow) bool { return !r.isRecalled && w.isCurrent(&r.movement) }

// copiesOf returns the debits of a submission's second execution.
func (p *provider) copiesOf(submission string) []*bankRow {
	return filter(p.bank.rows, func(r *bankRow) bool { return r.isCopy && r.amount < 0 && r.submissionID() == submission })
}

// isRecall reports whether the return with an id recalls a second copy, which is no customer's money.
func (w *world) isRecall(id string) bool {
	return slices.ContainsFunc(w.rail.bank.rows, func(r *bankRow) bool { return r.isCopy && r.reference == id })
}

// isAboutCopy reports whether an item is the break of a second debit, or of its recall.
func (w *world) isAboutCopy(it *workItem) bool {
	return w.copyAt(it) != nil && w.twinAt(it) == nil
}

func (w *world) copyAt(it *workItem) *bankRow {
	return first(w.rail.bank.rows, func(r *bankRow) bool {
		return r.isCopy && it.difference != nil && r.reference == it.difference.Break.Item.Reference
	})
}

// twinAt returns the payout that the break of a recalled second debit stands for, or nil. The two debits are alike, so the hub may have
// paired the recall with the first.
func (w *world) twinAt(it *workItem) *movement {
	second := w.copyAt(it)
	if second == nil || !second.isRecalled || second.operation == nil || w.unpaired[second.operation] {
		return nil
	}
	if paid := second.operation.paid; w.bookingOf(paid) == nil && !w.isTrue(w.moneyOf(paid)) {
		return paid
	}
	return nil
}

// creditChoices give the credit of rejected members to their payouts. One that reads as paid gets it as a return.
func (w *world) creditChoices(it *workItem) (all []choice) {
	row := first(w.rail.bank.rows, func(r *bankRow) bool {
		return r.rejected != nil && it.difference != nil && r.reference == it.difference.Break.Item.Reference
	})
	if row == nil {
		return nil
	}
	all = append(all, choice{offer: "book:suggested"})
	p := w.paymentNamed(w.transferOf(row.rejected[0]))
	if p == nil || len(row.rejected) > 1 {
		return all
	}
	if p.State == committed && len(p.Returns) == 0 && row.rejected[0].paid == nil {
		all = append(all, choice{offer: "book:return", inputs: object{"transactionId": p.transfer()}}) // Another rail may have paid it.
	}
	return append(all, choice{offer: "book:match", inputs: object{"transactionId": p.transfer()}})
}

// shareAt returns the payout that a break is about, if its row is the sum of a submission.
func (w *world) shareAt(it *workItem) *movement {
	sum := first(w.rail.bank.rows, func(r *bankRow) bool { return !r.isCopy && r.reference == it.difference.Break.Item.Reference })
	if sum == nil {
		return nil
	}
	if len(sum.replaces) == 1 && sum.replaces[0].amount == sum.amount && it.About.TransactionID == "" { // A restore has lost its members.
		return sum.replaces[0]
	}
	return first(sum.replaces, func(m *movement) bool { return w.transferOf(m.operation) == it.difference.Break.TransactionID })
}

// keptCopies is what the bank has debited a second time, and has not recalled.
func (p *provider) keptCopies() (sum cents) {
	for _, r := range p.bank.rows {
		if r.isCopy {
			sum -= r.amount
		}
	}
	return sum
}

func (r *bankRow) submissionID() string {
	if r.operation != nil {
		return r.operation.submission
	}
	return r.submission
}

func mayBeExecutedTwice(w *world, it *item) bool {
	o := w.operationOf(it)
	if !w.rail.isBank() || o == nil || o.submission == "" || o.paid == nil || !w.isCurrent(o.paid) {
		return false
	}
	return len(w.rail.copiesOf(o.submission)) == 0 && !slices.ContainsFunc(w.rail.membersOf(o.submission), (*operation).isOpen)
}

// executeTwice pays the paid members of a submission again. That is the bank's fault, so no customer may gain or lose by it.
func (w *world) executeTwice(it *item, s step) {
	p, submission := w.rail, w.operationOf(it).submission
	p.with(func() {
		paid := filter(p.membersOf(submission), func(o *operation) bool { return o.paid != nil })
		if !p.booksSums() {
			for _, o := range paid {
				p.addRow("Payout", o, -1).isCopy = true
			}
			return
		}
		sum := p.addSum(submission)
		sum.isCopy = true
		for _, o := range paid {
			sum.amount, sum.replaces = sum.amount+o.paid.amount, append(sum.replaces, new(*o.paid))
		}
	})
	if s.options["recall"] != "" {
		w.recall(submission)
	}
}

// recall credits each second copy back, as a return without a reason. The payees keep their first ones.
func (w *world) recall(submission string) {
	p := w.rail
	p.with(func() {
		for _, debit := range p.copiesOf(submission) {
			debit.isRecalled = true
			copies := debit.replaces
			if debit.submission == "" {
				copies = []*movement{&debit.movement}
			}
			for _, m := range copies {
				p.addRow("Returned item", m.operation, +1).isCopy = true
			}
		}
	})
}
