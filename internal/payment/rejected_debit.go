package payment

import (
	"slices"
)

// RejectedDebit is what the provider's account shows of a payout that the provider has rejected. Some banks debit each row of a file,
// and credit the rejected ones back. Until then the payee may have the money.
type RejectedDebit struct {
	Booked   bool `json:"booked,omitempty"`
	Overdue  bool `json:"overdue,omitempty"`
	Credited bool `json:"credited,omitempty"`
	// Matches counts the credits that operators have matched to the payout, less the reversed matches.
	Matches int `json:"matches,omitempty"`
}

// DebitEvent changes a [RejectedDebit]. Events give the same state in any order.
type DebitEvent string

// The events.
const (
	DebitBooked    DebitEvent = "booked"
	DebitOverdue   DebitEvent = "overdue"
	DebitCredited  DebitEvent = "credited"
	DebitMatched   DebitEvent = "matched"
	DebitUnmatched DebitEvent = "unmatched"
)

func (d RejectedDebit) isOpen() bool { return d.Booked && !d.Credited && d.Matches <= 0 }

func (d RejectedDebit) isInDoubt() bool { return d.isOpen() && d.Overdue }

// awaitsCreditBack reports whether a rejected payout is debited, and its credit is not overdue yet.
func (p *Payment) awaitsCreditBack() bool {
	return slices.ContainsFunc(p.Operations, func(o *Operation) bool { return o.Member.Debit.isOpen() && !o.Member.Debit.Overdue })
}

func applyDebitEvent(p *Payment, o *Operation, event DebitEvent, now int64) {
	debit := &o.Member.Debit
	wasInDoubt := debit.isInDoubt()
	switch event {
	case DebitBooked:
		debit.Booked = true
	case DebitOverdue:
		debit.Booked, debit.Overdue = true, true
	case DebitCredited:
		debit.Credited = true
	case DebitMatched:
		debit.Matches++
	case DebitUnmatched:
		debit.Matches--
	}
	rejection := ReportOn(o)
	if debit.isInDoubt() == wasInDoubt || rejection == nil || rejection.Finding != FoundRejected {
		return
	}
	if wasInDoubt { // The money is back, so the rejection counts again, also against an operator's decision.
		o.Member.Distrusted = nil
		if !distrustRejection(p, o, rejection, now) {
			applyCallback(p, o, Signal{Notice: rejection}, now)
		}
		return
	}
	if o.done() {
		return
	}
	o.Member.Distrusted, o.Notice, o.Member.Repeatable = rejection, nil, false
	o.State, o.Since, o.Deliveries = Pending, now, nil
	o.Overdue, o.Unverified, o.Decision, o.ByOperator = true, false, nil, false
	o.Reason = "the provider has rejected it, but has also debited it, and no credit has brought the money back. " +
		"Match its credit on the statement, or ask the provider and decide"
}
