//go:build integration || slow

package histories

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// How a bank books a submission.
const (
	eachRow  = "rows"
	netSum   = "net"
	wholeSum = "whole"
)

const bankOption = " bank=|||||||||" + eachRow + "|" + netSum + "|" + wholeSum + " credits=|" + oneSum + "|" + ownReference

// How a bank credits rejected rows back, if not under their references. With either, one that debits each row also debits those.
const (
	oneSum       = "sum"
	ownReference = "own"
)

// bank is how the rail books its submissions. The provider's movements stay one for each payout, so the judge needs no sums.
type bank struct {
	// books is empty if the rail is no bank.
	books   string
	credits string
	// rows are on its statements beside the movements, or in their place.
	rows []*bankRow
}

// bankRow is a row of a statement that is no movement of one money.
type bankRow struct {
	movement
	// submission is set for a sum, and movement.operation for any other row.
	submission string
	// replaces has the movements that a sum stands for.
	replaces []*movement
	// rejected has the members that a credit brings back.
	rejected []*operation
	// isCopy is true for the rows of a second execution and of its recall. isRecalled is true once that money is back.
	isCopy, isRecalled bool
}

func (p *provider) isBank() bool { return p.bank.books != "" }

func (p *provider) booksSums() bool { return p.bank.books == netSum || p.bank.books == wholeSum }

func (p *provider) membersOf(submission string) []*operation {
	return filter(p.operations, func(o *operation) bool { return o.submission == submission })
}

// receive gives the members of a new submission their states. One sum cannot be booked while any of them is open.
func (p *provider) receive(members []*operation) {
	stateOf := func(o *operation) string { return cmp.Or(p.next[wallets[o.Party.PartyIdentifier]], done) }
	isOpen := func(o *operation) bool { return stateOf(o) == pending || stateOf(o) == silent }
	waits := p.booksSums() && slices.ContainsFunc(members, isOpen)
	for _, o := range members {
		if waits && stateOf(o) == done {
			p.resolve(o, pending)
		} else {
			p.resolve(o, stateOf(o))
		}
	}
	p.execute(members[0])
	if p.bank.books == eachRow && p.bank.credits != "" {
		failed := filter(members, func(o *operation) bool { return o.state == rejected })
		for _, o := range failed {
			p.addRow("Payout", o, -1)
		}
		p.creditBack(failed)
	}
}

// execute books the sum of a member's submission, once it pays any member. A member that is paid after that gets a row of its own.
func (p *provider) execute(member *operation) {
	isItsSum := func(r *bankRow) bool { return r.submission == member.submission }
	if !p.booksSums() || member.submission == "" || slices.ContainsFunc(p.bank.rows, isItsSum) {
		return
	}
	members := p.membersOf(member.submission)
	if !slices.ContainsFunc(members, func(o *operation) bool { return o.paid != nil }) {
		return
	}
	for _, o := range filter(members, (*operation).isOpen) {
		o.unreported = true
		if o.bounced {
			p.resolve(o, rejected)
		} else {
			p.resolve(o, done)
		}
	}
	sum := p.addSum(member.submission)
	for _, o := range members {
		if o.paid != nil {
			sum.amount, sum.replaces = sum.amount+o.paid.amount, append(sum.replaces, o.paid)
		}
	}
	if p.bank.books == wholeSum {
		sum.amount -= p.creditBack(filter(members, func(o *operation) bool { return o.paid == nil }))
	}
}

// creditBack books the credits of a submission's rejected members, and returns their total.
func (p *provider) creditBack(members []*operation) (total cents) {
	for _, o := range members {
		total += inDollars(o.Amount.Amount, o.Amount.Currency)
		o.looksReturned = o.unreported
		if p.bank.credits == oneSum {
			continue
		}
		row := p.addRow("Rejected item", o, +1)
		row.rejected = []*operation{o}
		if p.bank.credits == ownReference {
			row.text = "Rejected item"
		}
	}
	if p.bank.credits == oneSum && total > 0 {
		sum := p.addSum(members[0].submission)
		sum.amount, sum.rejected = total, members
	}
	return total
}

func (p *provider) add(row *bankRow) *bankRow {
	row.reference, row.day, row.rail, row.at = fmt.Sprintf("ENT%05d", len(p.bank.rows)+1), today(), p.id, time.Now()
	p.bank.rows = append(p.bank.rows, row)
	return row
}

func (p *provider) addSum(submission string) *bankRow {
	inEuros := p.membersOf(submission)[0].Amount.Currency == "EUR"
	return p.add(&bankRow{submission: submission, movement: movement{text: "Payroll " + submission, inEuros: inEuros}})
}

// addRow debits or credits a member's amount.
func (p *provider) addRow(text string, o *operation, sign cents) *bankRow {
	return p.add(&bankRow{movement: movement{
		text: text + " " + o.reference, operation: o, amount: sign * inDollars(o.Amount.Amount, o.Amount.Currency),
		inEuros: o.Amount.Currency == "EUR",
	}})
}

// bookedRows returns the rows of the statements, oldest first.
func (p *provider) bookedRows() []*movement {
	rows := filter(p.movements, func(m *movement) bool { return m.amount != 0 })
	for _, r := range p.bank.rows {
		rows = append(filter(rows, func(m *movement) bool { return !slices.Contains(r.replaces, m) }), &r.movement)
	}
	slices.SortStableFunc(rows, func(a, b *movement) int { return cmp.Or(strings.Compare(a.day, b.day), a.at.Compare(b.at)) })
	return rows
}

// showsOnlyAsEntry reports whether a query leaves a member out. A bank reports rejections, and its debits show the rest.
func (p *provider) showsOnlyAsEntry(o *operation) bool { return p.isBank() && o.paid != nil }

// serveFiles writes and reads the bank's files, and reports whether a request was about one. Its responses need no conversion.
func (p *provider) serveFiles(w http.ResponseWriter, r *http.Request) bool {
	switch {
	case strings.HasSuffix(r.URL.Path, "/file"):
		respond(w, http.StatusOK, object{"name": "payouts.txt", "content": []byte(r.URL.Path)})
	case r.URL.Path == "/responses":
		var file struct{ Content []byte }
		if err := json.NewDecoder(r.Body).Decode(&file); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return true
		}
		respond(w, http.StatusOK, json.RawMessage(file.Content))
	default:
		return false
	}
	return true
}

// entryOf returns a row as the bank notifies it, or nil if it is about no submission.
func (p *provider) entryOf(m *movement) object {
	amount, currency := m.shown()
	entry := object{"kind": "payment", "providerReference": m.reference, "amount": object{"amount": amount, "currency": currency}}
	row := first(p.bank.rows, func(r *bankRow) bool { return &r.movement == m })
	switch {
	case row != nil && row.submission != "":
		entry["submission"] = row.submission
	case row != nil && row.rejected != nil && p.bank.credits == ownReference:
	case m.operation == nil || m.operation.submission == "":
		return nil
	case m.amount > 0:
		entry["kind"], entry["original"] = "reversal", m.operation.reference
	default:
		entry["reference"] = m.operation.reference
	}
	return entry
}
