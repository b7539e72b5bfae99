package payment

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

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
	// Problem is why the return is open.
	Problem string `json:"problem,omitempty"`
	// MovedTo is set if the return was booked here by mistake. It is the right payment, or the correction that has taken the credit back.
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

// noteReturns records reports and their bookings.
func noteReturns(p *Payment, reports []Return) {
	for _, r := range reports {
		known := FindReturn(p, r)
		switch {
		case known == nil:
			p.Returns = append(p.Returns, r)
		case known.State == "" && known.Confirmed == r.Confirmed, r.State == ReturnBooked, r.MovedTo != "":
			known.Booking = r.Booking
		case r.State == "" && Reopens(r, *known):
			if known.Problem != "" && !slices.Contains(known.FormerProblems, known.Problem) {
				known.FormerProblems = append(slices.Clip(known.FormerProblems), known.Problem)
			}
			known.By, known.Confirmed, known.Relinks, known.Booking = r.By, true, r.Relinks, Booking{}
		}
	}
}

// Reopens reports whether an operator's report has a known return judged again: it confirms an open one, or moves one back.
func Reopens(report, known Return) bool {
	movesBack := report.Relinks && known.MovedTo != ""
	return report.By != "" && (known.State == ReturnOpen || movesBack)
}

// WithReturns returns a copy of a payment that has left the engine, with the reports and bookings that have come since.
func WithReturns(p *Payment, reports []Return) *Payment {
	later := *p
	later.Returns = slices.Clone(p.Returns)
	later.History.SkippedVersions += int32(len(reports))
	noteReturns(&later, reports)
	return &later
}

// WithReturnPayments returns a copy of a payment with the returns that some payments have booked, unless it has a record of them.
func WithReturnPayments(p *Payment, bookings []*Payment) *Payment {
	var undone []string
	for _, b := range bookings {
		if !b.Terms.Unbooks() {
			continue
		}
		undone = append(undone, b.Terms.Relink.Booking)
		if moved, isBooked := MovedReturn(p, b.Terms.Relink); isBooked {
			p = WithReturns(p, []Return{moved})
		}
	}
	var reports []Return
	for _, b := range bookings {
		t := b.Terms
		if t.Unbooks() || slices.Contains(undone, t.TransactionID) {
			continue
		}
		r := Return{ID: cmp.Or(t.PaidOut, t.Received, t.Relink.ReturnID), Operation: Returnable(p).Reference}
		isKnown := func(known Return) bool {
			// An operator may have confirmed an open return since, and a rail may have repeated a report whose booking a restore has lost.
			isSettled := known.State != ReturnOpen && known.State != "" && known.MovedTo == ""
			return known.TransactionID == t.TransactionID || known.name() == r.ID && isSettled
		}
		if IsVoid(b) || slices.ContainsFunc(p.Returns, isKnown) {
			continue
		}
		if r.ID == (Return{Operation: r.Operation}).name() { // The provider has given it no id.
			r.ID = ""
		}
		r.Booking, r.Amount = Booking{State: ReturnBooked, TransactionID: t.TransactionID}, b.Leg(PayerLeg).Amount
		if t.Refund != nil {
			r.Amount = t.Refund.Amount
		}
		reports = append(reports, r)
	}
	return WithReturns(p, reports)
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
	if p.Terms.ReturnOf != "" || p.Inferred != nil {
		return nil
	}
	return p.last(func(o *Operation) bool { return o.done() && (o.Kind == Payout || o.Kind == Collect) })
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
		if r.State == ReturnBooked || r.MovedTo != "" {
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
		if r.State == "" && whole && !offsetsSurplus(p, r) {
			return r.name(), true
		}
	}
	return "", false
}

func offsetsSurplus(p *Payment, r Return) bool {
	return p.last(func(o *Operation) bool { return o.Kind == Reverse && o.done() && o.ProviderReference == r.name() }) != nil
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
	switch {
	case !r.Amount.IsPositive() || r.Amount.Currency != moved.Currency:
		return OpenReturn("the report has no amount in %s", moved.Currency)
	case r.Amount == moved && offsetsSurplus(p, r):
		return Booking{State: ReturnMatched}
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

// mayBeSame reports whether two reports may be about one return. Only two ids that the rail itself has given prove that they are not.
func mayBeSame(a, b Return) bool {
	namedByRail := func(r Return) bool { return r.ID != "" && r.By == "" }
	return a.Amount == b.Amount && !(namedByRail(a) && namedByRail(b))
}

// ReturnKey identifies a return among all those of its tenant.
func ReturnKey(p *Payment, r Return) string {
	return p.PlaceOf(p.Operation(r.Operation)).Rail + "\x00" + r.name()
}

// ReturnedPayoutTerms returns the terms of the payment that credits the payer of a payout with what came back. Fees stay where they are.
// changesBack undoes the payout's exchange, which every node must know.
func ReturnedPayoutTerms(p *Payment, r Return, id string, changesBack bool) Terms {
	at := p.PlaceOf(p.Operation(r.Operation))
	payer, payee := p.Leg(PayerLeg), p.Leg(PayeeLeg)
	from := Leg{ID: PayerLeg, Side: Debit, Role: RolePayer, Amount: r.Amount, Place: at, Party: payee.Party, Name: payee.Name}
	if payer.Debtor != "" { // The receivable stands, and its collection takes the money from there.
		debtor, owed := payer.DebtorLeg(), payer
		payer, debtor.Party = &debtor, owed.Party
	}
	to := Leg{ID: PayeeLeg, Side: Credit, Role: RolePayee, Amount: r.Amount, Place: payer.Place, Party: payer.Party, Account: payer.Account}
	to.Disbursement = payer.Disbursement
	if payer.Role == RoleSuspense {
		to.Role = RoleSuspense
	}
	legs := []Leg{from, to}
	if exchange := undoExchange(p, r.Amount); exchange != nil && changesBack {
		legs[1].Amount = exchange[1].Amount
		legs = append(legs, exchange...)
	}
	var mentions []string // A statement may name the return by its payout alone.
	if payout := p.Operation(r.Operation).ProviderReference; payout != "" && payout != r.name() {
		mentions = []string{payout}
	}
	if r.Receipt != "" && !slices.Contains(mentions, r.Receipt) {
		mentions = append(mentions, r.Receipt)
	}
	instruction := returnInstruction(p, r, at)
	instruction.RefundReturned = p.Terms.RefundOf != ""
	return Terms{
		TransactionID: id, PayeeTenant: payer.Tenant, Payer: p.Terms.Payee, Payee: p.Terms.Payer, Amount: Wire(r.Amount),
		PayerRail: at.Rail, Received: r.name(), Legs: legs, Instruction: instruction,
		Controls: Controls{Evidence: Evidence{Mentions: mentions}},
	}
}

// ReversedCollectionTerms returns the terms of the payment that debits those who got a collection. It is a refund whose payout is done.
func ReversedCollectionTerms(p *Payment, r Return, reserved Refund) Terms {
	t := RefundTerms(p, reserved)
	t.CorrelationID, t.PaidOut, t.Instruction = "", r.name(), returnInstruction(p, r, p.Leg(PayerLeg).Place)
	for i, h := range reserved.Followed {
		l := AccountLeg(h.Place, h.Role, h.Account)
		l.ID, l.Side, l.Amount, l.Reverses = "holder"+strconv.Itoa(i), Debit, h.Amount, h.Posting
		if l.Role == RolePayee {
			l.Role = RolePayer
		}
		t.Legs = append(t.Legs, l)
	}
	if len(reserved.Followed) > 0 && !t.Legs[0].Amount.IsPositive() { // The first payee has none of the money left.
		first := len(t.Legs) - len(reserved.Followed)
		first += max(slices.IndexFunc(t.Legs[first:], func(l Leg) bool { return l.Role != RoleFee && l.Role != RoleSplit }), 0)
		t.Legs[0] = t.Legs[first]
		t.Legs[0].ID, t.Payer, t.Amount = PayerLeg, t.Legs[0].Party, Wire(r.Amount)
		t.Legs = slices.Delete(t.Legs, first, first+1)
	}
	return t
}

// undoExchange returns the legs that change what came back of a payout into the payer's currency, through the position accounts and at
// the original rate: a credit and a debit. It returns nil if the payout had no exchange, or if the amount is too small to change.
func undoExchange(p *Payment, back money.Amount) []Leg {
	sold, bought, exchanged := exchangeOf(p)
	if !exchanged || bought.Amount.Currency != back.Currency {
		return nil
	}
	// Rounding applies to the sum of all returns, so returns that add up to the payout undo the exchange exactly.
	changed := func(minor int64) int64 { return scale(sold.Amount.Minor, minor, bought.Amount.Minor) }
	earlier := Returned(p).Minor
	parts := Refund{Parts: map[string]int64{bought.ID: back.Minor, sold.ID: changed(earlier+back.Minor) - changed(earlier)}}
	if parts.Parts[sold.ID] <= 0 {
		return nil
	}
	return []Leg{bought.reversed(returnBoughtLeg, parts), sold.reversed(returnSoldLeg, parts)}
}

// exchangeOf returns the credit and the debit of the position accounts through which a payment changes its payer's currency. A refund or
// a return that undoes an exchange makes the opposite one.
func exchangeOf(p *Payment) (sold, bought *Leg, exchanged bool) {
	sold, bought = p.Leg(soldLeg), p.Leg(boughtLeg)
	if sold != nil && bought != nil { // A leg that went to suspense has lost its role.
		return sold, bought, bought.Side == Debit
	}
	withRole := func(side Side) *Leg {
		legs := p.side(side)
		if i := slices.IndexFunc(legs, func(l *Leg) bool { return l.Role == RoleExchange }); i >= 0 {
			return legs[i]
		}
		return nil
	}
	sold, bought = withRole(Credit), withRole(Debit)
	return sold, bought, sold != nil && bought != nil
}

// The ids of the legs by which a returned payout undoes an exchange.
const (
	returnBoughtLeg = "returnbought"
	returnSoldLeg   = "returnsold"
)

// undoesExchange reports whether a payment is a returned payout that is changed back into its payer's currency.
func undoesExchange(t Terms) bool { return t.ReturnOf != "" && findLeg(t.Legs, returnSoldLeg) != nil }

func returnInstruction(p *Payment, r Return, at Place) Instruction {
	description := "Return"
	if p.Terms.Description != "" {
		description += " of " + p.Terms.Description
	}
	return Instruction{
		Kind: KindReturn, ReturnOf: p.Terms.TransactionID, From: p.Terms.To, To: p.Terms.From,
		Description: description, CreatedBy: cmp.Or(r.By, CreatedByRail(at.Rail)),
	}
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
		line.State = cmp.Or(r.State, ReturnReported)
		if r.Amount.IsPositive() {
			line.Amount = Wire(r.Amount)
		}
		lines = append(lines, line)
	}
	return lines
}
