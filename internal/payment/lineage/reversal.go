package lineage

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// ReversalRequest is a rail's reversal of a deposit or a collection.
type ReversalRequest struct {
	// ID is that of the payment which will book it.
	ID     string
	Report payment.Return
	// AwaitsUnsent lets it wait for a refund that has not reached its rail. Such a refund finds the report, and gives way.
	AwaitsUnsent bool
}

// PlanReversal returns the reservation of a reversal. If it must move no money, the booking has a state instead. An error means that
// another payment must end first.
func (l *Lineage) PlanReversal(request ReversalRequest, policy Policy) (payment.Refund, payment.Booking, error) {
	s := &search{id: request.ID, policy: policy}
	l = s.view(l)
	r, wanted := l.confirmedByStatement(request.Report), l.wantedBy(request)
	if booking, err := l.matchOwnRefund(r); booking.State != "" || err != nil {
		return wanted, booking, err
	}
	others := l.reserved()
	planned, rejection := payment.PlanRefund(l.Payment, wanted, others)
	switch {
	case rejection == nil && planned.Parts[payment.PayerLeg] != r.Amount.Minor:
		return wanted, payment.OpenReturn("%s cannot be divided among the payment's legs", r.Amount), nil
	case rejection == nil:
		planned.Postings = l.postings(planned, policy)
		return planned, payment.Booking{}, nil
	}
	open := payment.OpenReturn("it cannot be taken from the payee: %s", rejection.Reason)
	if rejection.Code != contract.CodeLimitExceeded {
		return wanted, open, nil
	}
	if request.AwaitsUnsent && slices.ContainsFunc(l.Draws, Draw.isUnsent) {
		return wanted, payment.Booking{}, errors.New("a refund that waits for its rail must be cancelled first")
	}
	if slices.ContainsFunc(l.Draws, Draw.goesOverRail) {
		open.Problem += ". If the rail has returned one of the refunds, report that return first"
	}
	planned, beyond := payment.PlanReversal(l.Payment, wanted, others, r.Amount)
	if r.Amount.Minor == l.Unreturned().Minor && l.Shortfall() == 0 { // Otherwise the credits also have the money of that receivable.
		planned, beyond = l.takingAll(planned, beyond)
	}
	planned = s.follow(l, planned, beyond)
	planned.Postings = l.postings(planned, policy)
	switch {
	case s.busy != "":
		return wanted, payment.Booking{}, fmt.Errorf("its money is being moved by the payment %s", s.busy)
	case s.isShort && s.atPosition != "" && r.Amount.Minor > l.Unreturned().Minor:
		const problem = "the correction %s says that this money never came. Undo that, and report the reversal again"
		return wanted, payment.OpenReturn(problem, s.atPosition), nil
	case s.isShort && !r.Confirmed:
		open.Problem += ". If you confirm it, what is missing becomes a receivable"
		return wanted, open, nil
	}
	for _, holding := range s.holdings {
		if r.Shown != "" && !slices.Contains(strings.Split(r.Shown, "\n"), holding.Account) {
			const problem = "the payment %s has moved the money to an account that the approver has not seen. Report the reversal again"
			return wanted, payment.OpenReturn(problem, holding.Of.ID), nil
		}
	}
	return planned, payment.Booking{}, nil
}

// confirmedByStatement confirms the reversal of what a statement lacks. It has had an approver, and it is no refund's row.
func (l *Lineage) confirmedByStatement(r payment.Return) payment.Return {
	if o := l.Payment.Operation(r.Operation); o != nil && r.ID == payment.ShortfallID(o, r.Amount) {
		r.Confirmed = true
	}
	return r
}

// ExpectedReversal returns what a reversal that must wait will take, if no open draw moves money. If it would wait even then, that is
// its part of the payment's own accounts.
func (l *Lineage) ExpectedReversal(request ReversalRequest) payment.Refund {
	settled := l.with(Draw.isCommitted)
	if planned, booking, err := settled.PlanReversal(request, Policy{}); booking.State == "" && err == nil {
		return planned
	}
	return payment.ExpectedReversal(l.Payment, l.wantedBy(request), settled.reserved())
}

// Unreturned returns what the books say that a deposit's rail has brought, and has not taken back.
func (l *Lineage) Unreturned() money.Amount {
	left := l.Payment.Leg(payment.PayerLeg).Amount
	left.Minor -= l.AtPosition() + payment.Returned(l.Payment).Minor
	return left
}

// unrefunded returns the minor units of [Lineage.Unreturned] that no refund has taken to the payer, or may still take there.
func (l *Lineage) unrefunded() int64 {
	left := l.Unreturned().Minor
	for _, d := range l.Select(func(d Draw) bool { return d.Counts() && d.Kind == Refund }) {
		left -= d.Parts[payment.PayerLeg]
		if d.Lineage != nil {
			left += payment.Returned(d.Lineage.Payment).Minor
		}
	}
	return left
}

// Shortfall returns the minor units that the standing reversals of a deposit have taken back, and that no account had any more.
func (l *Lineage) Shortfall() (minor int64) {
	for _, reversal := range l.Next(Reversal) {
		if _, isBooked := payment.BookedAs(l.Payment, reversal.ID()); !isBooked {
			continue
		}
		for _, owed := range payment.Receivables(reversal.Payment) {
			if owed.Debtor == "" {
				minor += owed.Amount.Minor
			}
		}
	}
	return minor
}

// takingAll widens a reversal to all that refunds have left of each credit. Refunds leave the fees, and corrections take from single
// legs, so the rest is not in the payment's proportions. beyond may become negative, until the search misses what is at the position.
func (l *Lineage) takingAll(planned payment.Refund, beyond money.Amount) (payment.Refund, money.Amount) {
	isExchanged := func(leg payment.Leg) bool { return leg.Amount.Currency != beyond.Currency }
	if slices.ContainsFunc(l.Payment.Legs, isExchanged) {
		return planned, beyond
	}
	for _, leg := range l.Payment.Legs {
		if leg.Side != payment.Credit {
			continue
		}
		rest := leg.Amount.Minor
		for _, refund := range payment.WithoutCorrections(l.reserved()) {
			rest -= refund.Parts[leg.ID] + refund.FollowedParts[leg.ID]
		}
		beyond.Minor -= max(rest, 0) - planned.Parts[leg.ID]
		planned.Parts[leg.ID] = max(rest, 0)
	}
	return planned, beyond
}

func (l *Lineage) wantedBy(request ReversalRequest) payment.Refund {
	p, reported := l.Payment, request.Report.Amount
	wanted := payment.Refund{
		TransactionID: request.ID, TransferID: request.ID, Tenant: p.Leg(payment.PayeeLeg).Tenant, Amount: reported, ByRail: true,
	}
	// The payer has paid its fees on top of the amount, so a reversal of all that it paid takes those back too.
	amount, err := money.Parse(p.Terms.Amount.Value, p.Terms.Amount.Currency)
	isWhole := reported == p.Leg(payment.PayerLeg).Amount && len(p.Legs) > 2
	if err == nil && isWhole && reported.Minor > amount.Minor {
		wanted.Amount, wanted.Fees = amount, true
	}
	return wanted
}

// DoubtOfReversal returns why a reversal that nobody has confirmed may be one of the payment's own refunds, or "".
func (l *Lineage) DoubtOfReversal(r payment.Return) string {
	booking, _ := l.matchOwnRefund(l.confirmedByStatement(r)) // A pending refund is no doubt: the reversal waits for its outcome.
	return booking.Problem
}

// matchOwnRefund finds the refund that a provider reports as a reversal. Booking that again would debit the payee twice.
func (l *Lineage) matchOwnRefund(r payment.Return) (booking payment.Booking, err error) {
	for _, own := range l.Draws {
		if own.Stage == Unknown && own.Amount.IsPositive() && !r.Confirmed { // It has expired, and this node has no operations store.
			booking = payment.OpenReturn("it may be our own refund %s, which cannot be read. %s", own.TransactionID, payment.ConfirmAdvice)
		}
		if own.Kind == Reversal || !own.goesOverRail() || own.isUnsent() {
			continue
		}
		transfer := own.Lineage.Payment
		paid := payment.Returnable(transfer)
		hasAmount := transfer.Leg(payment.PayeeLeg).Amount == r.Amount
		hasID := paid != nil && (r.ID == "" || r.ID == paid.ProviderReference || r.ID == paid.Reference)
		switch {
		case hasAmount && hasID:
			return payment.Booking{State: payment.ReturnMatched, TransactionID: own.TransactionID}, nil
		case hasAmount && own.Status.State == contract.Reserved && transfer.AwaitsPlace():
			err = fmt.Errorf("it may be the refund %s, which is pending", own.TransactionID)
		case !r.Confirmed: // A provider may also report the sum of several refunds.
			booking = payment.OpenReturn("it may be, or include, our own refund %s. %s", own.TransactionID, payment.ConfirmAdvice)
		}
	}
	return booking, err
}

func (d Draw) goesOverRail() bool { return d.Lineage != nil && d.Lineage.Payment.Terms.PayeeRail != "" }

// isUnsent reports whether a refund waits for a rail that has never got it, and can still be withdrawn.
func (d Draw) isUnsent() bool {
	if d.Lineage == nil || !d.Lineage.Payment.Terms.Ruleset().Queues {
		return false
	}
	for _, o := range d.Lineage.Payment.Operations {
		if o.Kind == payment.Payout {
			return o.Waiting() && o.Losses == 0 && d.Lineage.Payment.MayVoid(o)
		}
	}
	return false
}
