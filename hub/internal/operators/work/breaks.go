package work

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// breaks are the differences that reconciliations have found.
func breaks(d Dependencies) source {
	stored := ops.NewOpenWork(d.Store)
	return source{kind: kindBreaks, list: fromStore(stored.BreakRows, breakItem), count: stored.Breaks}
}

var bookingLabels = map[contract.BookingKind]string{
	contract.BookMatch:    "Match it to a payment",
	contract.BookCredit:   "Credit it to an account",
	contract.BookDebit:    "Debit it to an account",
	contract.BookReturn:   "Book it as a return",
	contract.BookCharge:   "Book it as a charge",
	contract.BookTransfer: "Book it as an own transfer",
	contract.BookWriteOff: "Write it off",
}

// evident are the bookings that come first only if the row speaks for them. The others fit any row.
var evident = []contract.BookingKind{contract.BookCredit, contract.BookReturn, contract.BookTransfer}

var settlementLabels = map[contract.InboxAction]string{
	contract.InboxCompensate: "Post the payment late",
	contract.InboxRefund:     "Reverse the payee's credit",
	contract.InboxDismiss:    "Dismiss it",
}

func breakItem(c ops.BreakCase) Item {
	b := c.Break
	item := Item{
		key: c.ID, Tenant: c.Tenant, Cause: string(b.Kind), About: Subject{Break: c.ID, Instance: b.InstanceKey, Reconciliation: c.Run},
		Facts: breakFacts(c),
	}
	if b.InstanceKey != 0 { // Otherwise the id is text from a statement.
		item.About.TransactionID = b.TransactionID
	}
	item.addAmount(cmp.Or(b.FoundAmount, b.Amount), cmp.Or(b.FoundCurrency, b.Currency))
	item.favour("reverse-booking")
	// The suggestion of a row may have the credit that undoes a second debit, which is no customer's money.
	mayBeSuggested := b.Item != nil && (b.Kind == ops.BreakMissingInHub || len(b.Item.OpenRows) > 0)
	if mayBeSuggested {
		item.favour("book:suggested")
	}
	// Only a row is evidence of what the rail has moved. A missing one may be late or unmatched, and the money paid all the same.
	if b.Kind == ops.BreakDifferentAmount {
		item.favour("settle-difference")
	}
	if b.Kind == ops.BreakMissingInHub && b.Item != nil && len(b.Item.Bookings) > 0 && slices.Contains(evident, b.Item.Bookings[0]) {
		item.favour("book:" + string(b.Item.Bookings[0]))
	}
	ids := []string{c.ID}
	if b.Item != nil && b.Item.StaleBooking != "" {
		stale := Body{"ids": []string{b.Item.StaleBooking}}
		item.propose(post("reverse-booking", "Reverse the earlier booking", stale, "/api/v1/breaks/reverse"))
	} else if b.Item != nil && b.Item.NamedOriginal != "" {
		item.favour("return:relink")
		item.further = func(m subject) ([]Candidate, error) {
			amount := payment.RailLeg(m.Payment).Amount.Decimal()
			body := Body{"returnId": payment.ReturnIDOf(m.Payment.Terms), "amount": amount, "relink": true}
			const label = "Move the return to the payment that its row names"
			return []Candidate{post("return:relink", label, body, returnRoute, b.Item.NamedOriginal)}, nil
		}
	} else if b.InstanceKey != 0 && b.Source == "statement" {
		item.further = func(m subject) ([]Candidate, error) {
			m, err := m.latestBooking()
			if err != nil {
				return nil, err
			}
			if match, err := matchToReturn(m, c); match != nil || err != nil {
				return match, err
			}
			return remedies(m, c), nil
		}
	}
	if mayBeSuggested {
		body := Body{"ids": ids, "as": contract.BookMatch, "suggested": true}
		item.propose(post("book:suggested", "Accept the suggested matches of its day", body, "/api/v1/breaks/book"))
	}
	if b.Item != nil {
		for _, as := range b.Item.Bookings {
			label := cmp.Or(bookingLabels[as], "Book it: "+string(as))
			item.propose(post("book:"+string(as), label, Body{"ids": ids, "as": as}, "/api/v1/breaks/book"))
		}
	}
	for _, how := range c.Actions {
		item.propose(post("settle:"+string(how), settlementLabels[how], Body{"ids": ids}, "/api/v1/breaks/"+string(how)))
	}
	return item
}

func breakFacts(c ops.BreakCase) Facts {
	b := c.Break
	row := cmp.Or(b.Item, &ops.BreakItem{})
	f := Facts{
		Date: c.Date, Variant: b.Source, Place: c.Tenant, Recorded: contract.Amount{Value: b.Amount, Currency: b.Currency},
		Personal: Personal{Account: b.Account, Report: row.Text},
	}
	if b.Kind == ops.BreakMissingInHub {
		f.Variant = cmp.Or(row.Direction, b.Source)
	}
	if rail, isRail := strings.CutPrefix(cmp.Or(row.Place, b.Place), ops.PlaceRailPrefix); isRail {
		f.Place = rail
	}
	return f
}

// matchToReturn gives a row to the booked return whose id it has. A row that was read before that booking stays with the original,
// and one that an operator has matched to another return stays with that.
func matchToReturn(m subject, c ops.BreakCase) ([]Candidate, error) {
	row, original := c.Break.Item, &m
	if row == nil || row.Receipt == "" || c.Break.State == string(contract.Aborted) {
		return nil, nil
	}
	if id := m.Payment.Terms.ReturnOf; id != "" {
		var err error
		if original, err = m.find(id); original == nil {
			return nil, err
		}
	}
	for _, r := range original.Payment.Returns {
		if r.State == payment.ReturnBooked && r.ID == row.Receipt && r.TransactionID != m.ID() {
			body := Body{"ids": []string{c.ID}, "as": contract.BookMatch, "transactionId": r.TransactionID}
			return []Candidate{post("match:"+r.TransactionID, "Match it to its return, which is booked", body, "/api/v1/breaks/book")}, nil
		}
	}
	return nil, nil
}

// remedies make a payment agree with its statement. The next run then clears the break.
func remedies(m subject, c ops.BreakCase) []Candidate {
	b := c.Break
	switch {
	case b.Kind == ops.BreakMissingInStatement:
		return slices.Concat(remediesWithoutRow(m), undoReturns(m.Lineage), settleDifference(m, c))
	case b.Item == nil:
		return nil
	case b.State == string(contract.Aborted):
		return []Candidate{revise(m, contract.DecideDone, b.Item.Receipt, "Record that it succeeded after all")}
	}
	found := strings.TrimPrefix(b.FoundAmount, "-")
	isUndoneBooking := len(m.Next(lineage.Unbooking)) > 0
	if isUndoneBooking && b.Item.Receipt != "" && found != payment.RailLeg(m.Payment).Amount.Decimal() {
		body := Body{"returnId": b.Item.Receipt, "amount": found}
		return []Candidate{post("return", "Book the return with the row's amount", body, returnRoute, m.Payment.Terms.ReturnOf)}
	}
	settlements, helps := settleDifference(m, c), lessens(b)
	// A return with a row of its own changes nothing of this one. It may only leave too little for a settlement.
	isCause := func(booking *payment.Payment) bool {
		if !payment.HasNoRow(booking.Terms) {
			return len(settlements) == 0
		}
		if payment.RailLeg(booking).Side == payment.Credit {
			return helps(+1)
		}
		return helps(-1)
	}
	undos := undoAdjustments(m.Lineage, helps)
	for _, booking := range m.Booked() {
		if payment.HasNoRow(booking.Payment.Terms) {
			undos = append(undos, undoAdjustments(booking, helps)...)
		}
	}
	return slices.Concat(undos, onlyExcess(m, b, undoSomeReturns(m.Lineage, isCause)), settlements)
}

func remediesWithoutRow(m subject) []Candidate {
	all := neverMoved(m)
	// A collection gets no revision, which could not end if the payee has spent the money. Its reversal opens a receivable.
	if m.Payment.Leg(payment.PayerLeg).OnRail() {
		return slices.Concat(relinkToHolder(m), all, undoAdjustments(m.Lineage, everyAdjustment))
	}
	all = append(all, revise(m, contract.DecideRejected, "", "Record that it failed after all"))
	all = append(all, undoAdjustments(m.Lineage, everyAdjustment)...)
	for _, booking := range m.Booked() { // The return of a rejected payout has no row, and yet its money is the payer's.
		all = append(all, undoAdjustments(booking, everyAdjustment)...)
	}
	return all
}
