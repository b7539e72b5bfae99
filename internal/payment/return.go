package payment

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// SignalReturn begins the name of a signal that reports a [Return].
const SignalReturn = "return "

// Return is a rail's report that it has undone an operation, in whole or in part. The original payment keeps its legs and stays
// COMMITTED. Its settlement books the return as a payment of its own, so a report that is in the journal cannot be lost.
type Return struct {
	// ID is the provider's name for the return, and empty if it gives none. Operation is the reference of what was undone.
	ID        string `json:"returnId,omitempty"`
	Operation string `json:"operation"`
	// Amount is what came back. It is the zero value if the report had no valid one.
	Amount money.Amount `json:"amount,omitzero"`
	// Code is the provider's own code for the cause, such as AC04.
	Code   string `json:"providerCode,omitempty"`
	Reason string `json:"reason,omitempty"`
	// Receipt is a reference of a return without an ID, under which an operator may book the same money.
	Receipt string `json:"providerReference,omitempty"`
	// By is the operator who has reported it, and empty if the rail has.
	By string `json:"by,omitempty"`
	// AlsoByRail is true if the rail has reported it as well as that operator.
	AlsoByRail bool `json:"alsoByRail,omitempty"`
	// Shown has the accounts whose debit its action has shown, one on each line. Its key is one that exports mask.
	Shown string `json:"shownAccountNumber,omitempty"`
	// Undone has the ids of its bookings that operators have undone, oldest first.
	Undone []string `json:"undone,omitempty"`
	// Confirmed is true once an operator has reported an open return again, which settles that it is a return of its own.
	Confirmed bool `json:"confirmed,omitempty"`
	// Relinks is true if an approver has allowed a [Relink] to this payment.
	Relinks bool `json:"relinks,omitempty"`
	// FormerProblems are those that it had when it was confirmed. Each has an exception.
	FormerProblems []string `json:"formerProblems,omitempty"`
	Booking
}

// Booking is what has become of a return.
type Booking struct {
	// State is empty until the original is booked and the settlement has dealt with the return.
	State ReturnState `json:"state,omitempty"`
	// TransactionID is the payment that books the return, or the refund that it is.
	TransactionID string `json:"transactionId,omitempty"`
	// Surplus is true if it undoes one of two attempts that were both paid. Bookings from before data format 7 lack it, and keep their rail.
	Surplus bool `json:"surplus,omitempty"`
	// Problem is why the return is open.
	Problem string `json:"problem,omitempty"`
	// MovedTo is set if the return was booked here by mistake. It is the right payment, or the one that has undone the booking.
	MovedTo string `json:"movedTo,omitempty"`
}

// ReturnState says how a return was dealt with.
type ReturnState string

// The states of a return.
const (
	ReturnReported ReturnState = "reported" // shown in place of the empty state
	ReturnBooked   ReturnState = "booked"   // a payment of its own moves the money
	ReturnMatched  ReturnState = "matched"  // it is our own refund, undoes a surplus payout, or is another payment's
	ReturnOpen     ReturnState = "open"     // it is in the exception queue, and no money has moved
)

// ConfirmAdvice ends a problem that an operator's confirmation settles.
const ConfirmAdvice = "If it is a return of its own, report it again with the same id and amount"

// OpenReturn is the booking of a return that needs an operator.
func OpenReturn(format string, args ...any) Booking {
	return Booking{State: ReturnOpen, Problem: fmt.Sprintf(format, args...)}
}

// FindReturn returns the payment's record of a report; nil if the report is new. A report with another amount is a new one.
func FindReturn(p *Payment, r Return) *Return {
	i := slices.IndexFunc(p.Returns, func(known Return) bool {
		return known.ID == r.ID && known.Operation == r.Operation && known.Amount == r.Amount
	})
	if i < 0 {
		return nil
	}
	return &p.Returns[i]
}

// IsByRail reports whether the rail itself has reported the return.
func (r Return) IsByRail() bool { return r.By == "" || r.AlsoByRail }

// IsUndone reports whether an operator has undone the return, and no report has come since.
func (r Return) IsUndone() bool { return r.MovedTo != "" && slices.Contains(r.Undone, r.TransactionID) }

// IsNewReport reports whether a report would change the payment's record. Otherwise it is a repeat.
func IsNewReport(p *Payment, r Return) bool {
	known := FindReturn(p, r)
	return known == nil || r.IsByRail() && !known.IsByRail() || reopens(r, *known)
}

// noteReturns records reports and their bookings.
func noteReturns(p *Payment, entries []Return) {
	for _, entry := range entries {
		if known := FindReturn(p, entry); known != nil {
			known.note(entry)
		} else {
			p.Returns = append(p.Returns, entry)
		}
	}
}

// note applies a further report of the return, or a booking.
func (r *Return) note(entry Return) {
	isByRail := r.IsByRail() || entry.IsByRail()
	switch {
	case len(entry.Undone) > len(r.Undone):
		*r = entry
	case len(entry.Undone) < len(r.Undone) && entry.State != "": // It is about a booking that was undone since.
	case r.State == "" && r.Confirmed == entry.Confirmed, entry.State == ReturnBooked, entry.MovedTo != "":
		r.Booking = entry.Booking
	case entry.State == "" && reopens(entry, *r):
		if r.Problem != "" && !slices.Contains(r.FormerProblems, r.Problem) {
			r.FormerProblems = append(slices.Clip(r.FormerProblems), r.Problem)
		}
		r.By, r.Shown, r.Confirmed, r.Relinks, r.Booking = entry.By, entry.Shown, true, entry.Relinks, Booking{}
	}
	if isByRail && r.IsUndone() { // The rail contradicts the undo, whichever of the two came first.
		r.By, r.Confirmed, r.Relinks, r.Booking = "", false, false, Booking{}
	}
	r.AlsoByRail = isByRail && r.By != ""
}

// reopens reports whether an operator's report has a known return judged again: it confirms an open or undone one, or moves one back.
func reopens(report, known Return) bool {
	movesBack := report.Relinks && known.MovedTo != ""
	return report.By != "" && (known.State == ReturnOpen || known.IsUndone() || movesBack)
}

// WithReturns returns a copy of a payment that has left the engine, with the reports and bookings that have come since.
func WithReturns(p *Payment, reports []Return) *Payment {
	later := *p
	later.Returns = slices.Clone(p.Returns)
	later.History.SkippedVersions += int32(len(reports))
	noteReturns(&later, reports)
	return &later
}

// WithReturnPayments returns a payment with the returns that some payments have booked or undone, oldest first, unless it has a record
// of them. It does not change p.
func WithReturnPayments(p *Payment, bookings []*Payment) *Payment {
	for _, b := range bookings {
		entry, isNews := MovedReturn(p, b.Terms)
		if !b.Terms.Unbooks() {
			entry, isNews = bookedBy(p, b)
		}
		if isNews {
			p = WithReturns(p, []Return{entry})
		}
	}
	return p
}

// ReturnIDOf returns the id of the return that a payment books, or the hub's name for one that has none.
func ReturnIDOf(booking Terms) string {
	return cmp.Or(booking.PaidOut, booking.Received, booking.Relink.ReturnID)
}

// HasIDOf reports whether a payment has booked a return with this one's id, here or on another payment.
func (r Return) HasIDOf(booking Terms) bool { return r.name() == ReturnIDOf(booking) }

// bookedBy returns the entry of the return that a payment has booked. It reports false if the original has a record of that.
func bookedBy(p, booking *Payment) (Return, bool) {
	t := booking.Terms
	r := Return{ID: ReturnIDOf(t), Operation: Returnable(p).Reference}
	// An operator may have confirmed an open return since, and a rail may have repeated a report whose booking a restore has lost.
	isSettled := func(known Return) bool {
		return known.name() == r.ID && known.State != ReturnOpen && known.State != "" && known.MovedTo == ""
	}
	if IsVoid(booking) || slices.Contains(EverBooked(p), t.TransactionID) || slices.ContainsFunc(p.Returns, isSettled) {
		return r, false
	}
	if r.ID == (Return{Operation: r.Operation}).name() { // The provider has given it no id.
		r.ID = ""
	}
	if !strings.HasPrefix(t.CreatedBy, CreatedByRail("")) {
		r.By = t.CreatedBy
	}
	r.Booking, r.Amount = Booking{State: ReturnBooked, TransactionID: t.TransactionID}, RailLeg(booking).Amount
	if known := FindReturn(p, r); known != nil {
		r.Undone = known.Undone
	}
	return r, true
}

// UnbookedReturn returns the oldest return of a COMMITTED payment that waits for its booking; nil if there is none. It need not wait
// for the end of the flow.
func UnbookedReturn(p *Payment) *Return {
	if p.History.Final != contract.Committed {
		return nil
	}
	return nextReturn(p)
}

// nextReturn returns the oldest return that waits for its booking, once the payment is booked itself; nil if there is none.
func nextReturn(p *Payment) *Return {
	i := slices.IndexFunc(p.Returns, func(r Return) bool { return r.State == "" })
	if i < 0 || p.finalState() == "" {
		return nil
	}
	// The same report may prove a late success, which comes first.
	if o := p.Operation(p.Returns[i].Operation); p.Terms.Ruleset().Remainder && provesLateSuccess(o) {
		return nil
	}
	return &p.Returns[i]
}

func provesLateSuccess(o *Operation) bool {
	if o == nil || o.done() || !o.Unverified {
		return false
	}
	return o.Notice != nil && o.Notice.Finding == FoundDone
}

// Returnable returns the operation that has moved the payment's money on a rail; nil if there is none.
func Returnable(p *Payment) *Operation {
	if p.Terms.ReturnOf != "" || p.CheckAdjustable() != nil {
		return nil
	}
	return p.unreturned(p.last(func(o *Operation) bool { return o.done() && (o.Kind == Payout || o.Kind == Collect) }))
}

// unreturned returns the attempt that stands in place of a payout whose return has ended a double payment, and otherwise o. The
// earlier attempt is always the one that the payment tries to reverse, but either rail may give its money back.
func (p *Payment) unreturned(o *Operation) *Operation {
	for _, r := range p.Returns {
		if reversal := surplusReversal(p, r); r.Surplus && reversal != nil && p.Operation(r.Operation) == o {
			return p.Operation(reversal.Target)
		}
	}
	return o
}

// Returned is the sum of the returns that are booked. They all have the currency of the leg on the rail.
func Returned(p *Payment) (sum money.Amount) {
	for _, r := range p.Returns {
		if r.State == ReturnBooked {
			sum.Minor, sum.Currency = sum.Minor+r.Amount.Minor, r.Amount.Currency
		}
	}
	return sum
}

// ReturnBookings lists the ids of the payments that book a payment's returns.
func ReturnBookings(p *Payment) (ids []string) {
	for _, r := range p.Returns {
		if r.State == ReturnBooked {
			ids = append(ids, r.TransactionID)
		}
	}
	return ids
}

// EverBooked is [ReturnBookings] with the bookings that were undone, which may have left a receivable.
func EverBooked(p *Payment) (ids []string) {
	for _, r := range p.Returns {
		ids = append(ids, r.Undone...)
		if r.State == ReturnBooked || r.MovedTo != "" && !r.IsUndone() {
			ids = append(ids, r.TransactionID)
		}
	}
	return ids
}

// name is unique among the returns of a rail.
func (r Return) name() string { return cmp.Or(r.ID, r.Operation+":return") }

// SurplusReturn returns the name of a return that undoes a payout which was made twice, and that no other reversal has used.
func SurplusReturn(p *Payment) (name string, found bool) {
	for _, r := range p.Returns {
		whole := r.Amount == p.Leg(PayeeLeg).Amount
		if r.State == "" && whole && surplusReversal(p, r) == nil {
			return r.name(), true
		}
	}
	return "", false
}

// surplusReversal returns the reversal of a surplus payout that a return has stood for; nil if there is none.
func surplusReversal(p *Payment, r Return) *Operation {
	return p.last(func(o *Operation) bool { return o.Kind == Reverse && o.done() && o.ProviderReference == r.name() })
}

// JudgeReturn returns the booking of a return that must move no money. Its state is empty if the journal has no objection.
func JudgeReturn(p *Payment, r Return) Booking {
	o := p.Operation(r.Operation)
	if o != nil && o.Code == CodeDuplicate {
		return OpenReturn("the payment is a duplicate: %s. Report the return on the one that has the money, and dismiss this", o.Reason)
	}
	if !o.done() || !p.PlaceOf(o).OnRail() || p.finalState() != contract.Committed {
		return OpenReturn("the payment has moved no money by the operation %s", r.Operation)
	}
	moved := p.Leg(o.Leg).Amount
	switch r = WithUndoneBookings(p, r); {
	case !r.Amount.IsPositive() || r.Amount.Currency != moved.Currency:
		return OpenReturn("the report has no amount in %s", moved.Currency)
	case r.Amount == moved && surplusReversal(p, r) != nil:
		return Booking{State: ReturnMatched, Surplus: true}
	case IsRejection(r) && r.By == "" && ReturnedInFull(p): // The rail has credited the payout back before it gave the reason.
		return Booking{State: ReturnMatched}
	case len(r.Undone) > 0 && !r.Confirmed:
		return OpenReturn("an operator has undone its booking %s, and it is reported again. %s", r.Undone[len(r.Undone)-1], ConfirmAdvice)
	case r.Amount.Minor > moved.Minor-Returned(p).Minor:
		return OpenReturn("with the payment's other returns, %s exceeds the %s that has moved", r.Amount, moved)
	case !r.Confirmed && p.last(func(other *Operation) bool { return isPayout(other) && other.done() && other != o }) != nil:
		return OpenReturn("the payee was paid twice, so the money may be the tenant's own. If the payer is owed it, report it again")
	}
	for _, earlier := range p.Returns {
		if earlier.State != ReturnBooked {
			continue
		}
		if earlier.name() == r.name() {
			return OpenReturn("the same return was booked with %s", earlier.Amount)
		}
		if !r.Confirmed && mayBeSame(earlier, r) {
			return OpenReturn("it may be the return %s, which is booked. %s", earlier.name(), ConfirmAdvice)
		}
	}
	return Booking{}
}

// WithUndoneBookings returns a report whose Undone also has the ended bookings of its id with other amounts. An id has one first
// booking, which keeps the statement's row, so the report is booked as their sequel.
func WithUndoneBookings(p *Payment, r Return) Return {
	for _, other := range p.Returns {
		if other.name() != r.name() || other.Amount == r.Amount {
			continue
		}
		r.Undone = slices.Concat(other.Undone, r.Undone)
		if other.MovedTo != "" && !other.IsUndone() {
			r.Undone = append(r.Undone, other.TransactionID)
		}
	}
	return r
}

// mayBeSame reports whether two reports may be about one return. Only two ids that the rail itself has given prove that they are not.
func mayBeSame(a, b Return) bool {
	namedByRail := func(r Return) bool { return r.ID != "" && r.IsByRail() }
	return a.Amount == b.Amount && !(namedByRail(a) && namedByRail(b))
}

// ReturnKey identifies a return among all those of its tenant.
func ReturnKey(p *Payment, r Return) string {
	return p.PlaceOf(p.Operation(r.Operation)).Rail + "\x00" + r.name()
}

// ReturnLine is a return as callers and operators see it.
type ReturnLine struct {
	ID     string          `json:"returnId,omitempty"`
	Amount contract.Amount `json:"amount,omitzero"`
	Code   string          `json:"providerCode,omitempty"`
	Reason string          `json:"reason,omitempty"`
	Booking
}

// ReturnLines lists the returns of a payment.
func ReturnLines(p *Payment) (lines []ReturnLine) {
	for _, r := range p.Returns {
		line := ReturnLine{ID: r.ID, Code: r.Code, Reason: r.Reason, Booking: r.Booking}
		line.State, line.Surplus = cmp.Or(r.State, ReturnReported), false
		if r.Amount.IsPositive() {
			line.Amount = Wire(r.Amount)
		}
		lines = append(lines, line)
	}
	return lines
}
