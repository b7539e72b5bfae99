package payment

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// Controls are the optional parts of the terms that decide where, when and how a payment is sent.
type Controls struct {
	// Route lists the rails that a payout tries, in order. If it is empty, the payee's rail is the only one.
	Route []string `json:"route,omitempty"`
	// RoutedBy is the decision that was asked for the route.
	RoutedBy string `json:"routedBy,omitempty"`
	// Reroute is true if a scheduled payout names no rail, and so takes the route of its date.
	Reroute bool `json:"reroute,omitempty"`
	// ConfirmMillis is how long the caller has to confirm the payment after its lookup; 0 needs no confirmation.
	ConfirmMillis int64 `json:"confirmMillis,omitempty"`
	// Unverified is true if the rail must confirm the money that was received before anything else happens.
	Unverified bool `json:"unverified,omitempty"`
	// PinnedPayer is set for a row whose payer was found before its start.
	PinnedPayer PinnedPayer `json:"payerAtAcceptance,omitzero"`
	// PayeeAtAcceptance is the payee's holder when the batch or the agreement was accepted. The payment fails if it finds another one.
	PayeeAtAcceptance Holder `json:"payeeAtAcceptance,omitzero"`
	// Evidence goes with money that a rail brings.
	Evidence Evidence `json:"evidence,omitzero"`
	// AssignedReceipt is that of the payment whose money an assignment takes out of suspense.
	AssignedReceipt contract.ProviderReceipt `json:"assignedReceipt,omitzero"`
	// Origin is set in a draw on money that came from a rail or another place. It is the [Counterparty] of that money's first credit.
	Origin string `json:"origin,omitempty"`
	// OrderedLegs are the first Legs of a payment that a recovery has recreated with other ones. See [Terms.Ordered].
	OrderedLegs []Leg `json:"orderedLegs,omitempty"`
	// PaidAt is the provider's time of the money in [Terms.Received], in ms since the epoch; 0 if its report had none.
	PaidAt int64 `json:"paidAt,omitempty"`
	// Start is set for a payment that a flow has started.
	Start *Start `json:"start,omitempty"`
	// Parent is set for a payment under a named grant, and for one that gives back money of a payment which may have used such a grant.
	Parent *Parent `json:"parent,omitempty"`
	// SkipsHooks is true if a recovery has recreated a payment that has committed hooks. They may have run before the restore.
	SkipsHooks bool `json:"skipsHooks,omitempty"`
	// RepeatOf is set for a collection that repeats a failed one.
	RepeatOf RepeatOf `json:"repeatOf,omitzero"`
	// Details are for the rail, such as the purpose of a payout or the transfer that a scheme offers.
	Details json.RawMessage `json:"details,omitempty"`
}

// Shortage returns the last rejection before a payout on its rail, if that had a cause which passes without an operator, such as a low
// float. left is the number of attempts that remain there, this one included.
func Shortage(p *Payment, o *Operation) (rejected *Operation, left int) {
	if !isPayout(o) {
		return nil, 0
	}
	for _, earlier := range AttemptsOn(p, o.Rail) {
		if earlier.Attempt < o.Attempt && earlier.State == Rejected {
			rejected = earlier
		}
	}
	if rejected == nil || rejected.Scope == "" {
		return nil, 0
	}
	return rejected, attemptsLeft(p, o)
}

// route lists the rails of the payee's leg.
func (p *Payment) route() []string {
	if len(p.Terms.Route) > 0 {
		return p.Terms.Route
	}
	return []string{p.Leg(PayeeLeg).Rail}
}

// payout returns an attempt to pay the payee. Its number alone gives its rail and its reference, so an audit can find it.
func (p *Payment) payout(attempt int) *Operation {
	return &Operation{
		Kind: Payout, Leg: PayeeLeg, Attempt: attempt, Rail: railOf(p, attempt),
		Reference: reference(p.Terms.TransactionID, PayeeLeg, Payout, attempt),
	}
}

func isPayout(o *Operation) bool { return o.Kind == Payout }

// nextPayout begins on the rail that has found the payee.
func (p *Payment) nextPayout() *Operation {
	if last := p.last(isPayout); last != nil {
		return cmp.Or(attemptAfter(p, last), p.payout(last.Attempt+1))
	}
	return p.payout(max(slices.Index(p.route(), p.Leg(PayeeLeg).Rail), 0))
}

// mayPayAgain reports whether a failed payout gets a further attempt. Only the rail's own word allows that, or the proof that the
// payout was never sent. An operator's decision does not, and a disputed payout may have been made by hand.
func (p *Payment) mayPayAgain(o *Operation) bool {
	if o.Kind != Payout || !o.failed() || o.ByOperator || o.Disputed {
		return false
	}
	return attemptAfter(p, o) != nil
}

// MayPayAgain reports whether a failed payout would get a further attempt, if nothing had stopped the payment.
func MayPayAgain(p *Payment, o *Operation) bool { return p.mayPayAgain(o) }

// NextAttempt returns the payout that will follow a failed one; nil if the payment is not between two attempts.
func NextAttempt(p *Payment) *Operation {
	last := p.last(isPayout)
	if last == nil || p.Failure != nil {
		return nil
	}
	if p.first(p.Leg(PayeeLeg)) != last || !p.mayPayAgain(last) {
		return nil
	}
	return attemptAfter(p, last)
}

// planPayout continues a leg whose attempts have all failed. A failure that a callback or another delivery may contradict is
// queried again first.
func (p *Payment) planPayout(failed *Operation) Plan {
	if !p.mayPayAgain(failed) {
		return notAdmitted("the payee's leg was tried, and a leg is executed once")
	}
	if unverified := p.last(func(o *Operation) bool { return isPayout(o) && o.Unverified }); unverified != nil {
		return Plan{Operations: []*Operation{unverified}}
	}
	return Plan{Operations: []*Operation{p.nextPayout()}}
}

// notePayout follows the success of a payout, which may be late: the leg is on that rail, and no other attempt is sent.
func (p *Payment) notePayout(paid *Operation) {
	l := p.Leg(PayeeLeg)
	l.Rail = cmp.Or(paid.Rail, l.Rail)
	for _, o := range p.Operations {
		if isPayout(o) && o.State == Unsent {
			o.State = Void
		}
	}
}

// laterPayouts lists the attempts that may have followed those in the journal before a restore.
func (p *Payment) laterPayouts() []*Operation {
	accepted := p.last(func(o *Operation) bool { return isPayout(o) && o.done() })
	if !p.Leg(PayeeLeg).OnRail() || !p.covered() || accepted != nil {
		return nil
	}
	first := 0
	if last := p.last(isPayout); last != nil {
		first = last.Attempt + 1
	}
	// No rail is left out: a query may show a rejection as final whose callback had named a low float.
	var attempts []*Operation
	for attempt := first; attempt < attemptCount(p); attempt++ {
		attempts = append(attempts, p.payout(attempt))
	}
	return attempts
}

// supersedePayouts follows an audit that has found an attempt. That one was admitted only after all earlier ones had failed.
func (p *Payment) supersedePayouts(found *Operation) {
	for _, o := range p.Operations {
		if isPayout(found) && isPayout(o) && o.Attempt < found.Attempt && o.Unresolved() {
			o.State, o.Deliveries, o.Overdue, o.Decision = Void, nil, false, nil
		}
	}
}

// noticeRank orders what callbacks can prove. Money that has moved outranks everything.
var noticeRank = map[Finding]int{FoundPending: 1, FoundRejected: 2, FoundOverdue: 3, FoundDone: 4}

// IsNews reports whether a notice would replace the operation's. The first success stays, so an operation has one receipt.
func (o *Operation) IsNews(notice *Result) bool {
	if notice == nil || o.Notice == nil {
		return notice != nil
	}
	if notice.Finding == o.Notice.Finding {
		return notice.Receipt != "" && o.Notice.Receipt == ""
	}
	return noticeRank[notice.Finding] > noticeRank[o.Notice.Finding]
}

func (o *Operation) note(notice *Result) {
	if !o.IsNews(notice) {
		return
	}
	o.Notice = notice
	if o.done() && notice.Finding == FoundDone { // a query may have come first, without the receipt
		o.ProviderReference = cmp.Or(notice.ProviderReference, o.ProviderReference)
	}
	o.adoptReceipt()
}

// adoptReceipt names a done operation by the receipt of a callback that came while the place's query still lagged.
func (o *Operation) adoptReceipt() {
	if o.done() && o.Notice != nil {
		o.ProviderReference = cmp.Or(o.Notice.Receipt, o.ProviderReference)
	}
}

// Receipt names the money that a rail has taken from a payer.
type Receipt struct {
	// Reference is that of the collection, and empty if the money came without a request.
	Reference         string `json:"reference,omitempty"`
	ProviderReference string `json:"providerReference,omitempty"`
	Minor             int64  `json:"minor"`
}

// receipt returns what the payer has paid on a rail; the zero value for any other payer.
func (p *Payment) receipt() Receipt {
	payer := p.Leg(PayerLeg)
	state, collected := p.standing(payer)
	if !payer.OnRail() || state != LegDone || p.Terms.ReturnOf != "" {
		return Receipt{}
	}
	r := Receipt{ProviderReference: collected.ProviderReference, Minor: payer.Amount.Minor}
	if p.Terms.Received == "" {
		r.Reference = collected.Reference
	}
	return r
}
