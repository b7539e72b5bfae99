package payment

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// The names of the entries by which a refund, an assignment or a reversal draws on a payment. Each has a [Refund].
const (
	EntryDrawReserved = "refund"
	EntryDrawFreed    = "refund freed"
)

// Remainder is what has followed from the money that a payment has moved.
type Remainder struct {
	// Draws has the ids of the refunds, assignments and reversals that are reserved.
	Draws []string `json:"draws,omitempty"`
	// Started has the ids of the payments that the flow has started, also of those that have failed.
	Started []string `json:"started,omitempty"`
	// Contradicted is the reference of the operation that its place has denied after its money was drawn on or spent.
	Contradicted string `json:"contradicted,omitempty"`
	// Undeliverable is true once a credit that its account system has denied must go to suspense, because the payment cannot be undone.
	Undeliverable bool `json:"undeliverable,omitempty"`
	// CollectionEnded is true once the settlement has stopped collecting the payment's receivables.
	CollectionEnded bool `json:"collectionEnded,omitempty"`
	// RefundReported is true once the payout of [Evidence.RefundedTransfer], or else the exception queue, has learned of the payment.
	RefundReported bool `json:"refundReported,omitempty"`
}

// isProvenVoid reports whether the operations prove that a payment has moved no money and will move none.
func isProvenVoid(p *Payment) bool {
	return !p.awaitsCreditBack() && p.Status().State == contract.Aborted && (p.Closed() || onlyVerifiesHolds(p))
}

// onlyVerifiesHolds reports whether a payment has failed at its holds, whose rejections are queried once more. One that still succeeds is
// released, and pays nobody.
func onlyVerifiesHolds(p *Payment) bool {
	mayMoveMoney := func(o *Operation) bool { return o.Kind != Hold || o.ByOperator || LegOf(p, o).Disbursement }
	return p.Failure != nil && len(p.Operations) > 0 && !slices.ContainsFunc(p.Operations, mayMoveMoney)
}

// HasUnconfirmedRejection reports whether a payment is ABORTED by an operator's decision that its place may still contradict.
func HasUnconfirmedRejection(p *Payment) bool {
	if p.Status().State != contract.Aborted || IsVoid(p) {
		return false
	}
	mayStillPay := func(o *Operation) bool { return o.State == Rejected && o.ByOperator && o.Kind != Hold }
	return slices.ContainsFunc(p.Operations, mayStillPay)
}

// ReturnedInFull reports whether the rail has given all of a payout back.
func ReturnedInFull(p *Payment) bool {
	o := Returnable(p)
	return o != nil && o.Kind == Payout && Returned(p).Minor >= p.Leg(PayeeLeg).Amount.Minor && !HasSurplusPayout(p)
}

// HasUnconfirmedSuccess reports whether only an operator says that a payment's rail has moved the money, and the rail may still do so.
func HasUnconfirmedSuccess(p *Payment) bool {
	o := Returnable(p)
	return o != nil && o.ByOperator && o.Unverified && p.Remainder.Contradicted != o.Reference
}

// IsUndeliveredReturn reports whether a payment is a returned payout that went to suspense instead of its payer's account. A refund
// would pay the payee again, while the payout still reads as returned.
func IsUndeliveredReturn(p *Payment) bool {
	meant := p.Terms.Ordered(PayeeLeg)
	if !p.Terms.Ruleset().Remainder || p.Terms.ReturnOf == "" || meant == nil {
		return false
	}
	return meant.Role != RoleSuspense && !meant.Disbursement && p.Leg(PayeeLeg).Role == RoleSuspense
}

// HasSurplusPayout reports whether rails have paid a payout more than once, apart from the copies that they have returned.
func HasSurplusPayout(p *Payment) bool {
	standing := 0
	for _, o := range p.Operations {
		reversal := p.follower(o, Reverse)
		cameBack := reversal.done() && !reversal.ByOperator
		if o.Kind == Payout && o.done() && !cameBack {
			standing++
		}
	}
	return standing > 1
}

// note applies an entry of a client.
func (r *Remainder) note(e Entry) {
	if e.Name != EntryDrawReserved && e.Name != EntryDrawFreed {
		return
	}
	var draw Refund
	if json.Unmarshal(e.Variables, &draw) != nil { // Package refund reports such an entry, and then reserves nothing.
		return
	}
	if draw.ByFlow && !slices.Contains(r.Started, draw.TransferID) {
		r.Started = append(slices.Clip(r.Started), draw.TransferID)
	}
	r.Draws = slices.DeleteFunc(slices.Clone(r.Draws), func(id string) bool { return id == draw.TransactionID })
	if e.Name == EntryDrawReserved {
		r.Draws = append(r.Draws, draw.TransactionID)
	}
}

// Related lists the payments that have drawn on this one, or may be doing so.
func (p *Payment) Related() []string {
	ids := slices.Clone(p.Remainder.Draws)
	for _, r := range p.Returns {
		switch {
		case r.State == ReturnBooked && !slices.Contains(ids, r.TransactionID):
			ids = append(ids, r.TransactionID)
		case r.State == "" && p.History.Final == contract.Committed: // Its payment may have started.
			ids = append(ids, r.name())
		}
	}
	return ids
}

// Contradiction returns the operation that waits for an operator because its place has denied it too late; nil if there is none.
func (p *Payment) Contradiction() *Operation {
	if p.Remainder.Contradicted == "" {
		return nil
	}
	if o := p.Operation(p.Remainder.Contradicted); o != nil && o.Unresolved() {
		return o
	}
	return nil
}

// withstands keeps the failure of an operation from unwinding a payment on which others have drawn, and reports whether it has done
// so. Unwinding would give the same money back twice. The payment is in doubt instead, until an operator accepts it as it is booked.
func (p *Payment) withstands(o *Operation, now int64) bool {
	if !p.Terms.Ruleset().Remainder || o != p.first(p.decidingLeg()) {
		return false
	}
	if p.Remainder.Contradicted == o.Reference && o.done() { // An operator has seen the contradiction.
		o.Unverified, o.Deliveries = false, nil
		return true
	}
	related := p.Related()
	if len(related) == 0 {
		return false
	}
	p.contradict(o, "Nothing was undone, because these payments have already drawn on it: "+listOfIDs(related), now)
	return true
}

// CannotUnwind reports whether a place has denied the deciding operation, and an account is too empty or is closed for the reversal of
// another leg. Unwinding might never end, but a payment that stands can use a receivable or suspense.
func CannotUnwind(p *Payment) bool {
	if len(p.Legs) == 0 || p.MustComplete() {
		return false
	}
	deciding := p.decidingLeg()
	mayBeDiverted := deciding.Side == Credit && p.mayRepeat(deciding)
	if !deciding.OnRail() && !mayBeDiverted {
		return false
	}
	o := p.first(deciding)
	if o == nil || o.State != Rejected || !p.Terms.Ruleset().Remainder || len(p.allUnresolved()) > 0 {
		return false
	}
	return slices.ContainsFunc(p.Legs, func(l Leg) bool {
		if l.Disbursement { // Its loan must be undone, and a return would only repay it.
			return false
		}
		last := p.last(func(o *Operation) bool { return o.Leg == l.ID })
		if last == nil || last.Kind != Reverse || last.State != Rejected {
			return false
		}
		return last.Code == contract.CodeInsufficientFunds || last.Code == contract.CodeAccountClosed
	})
}

func (p *Payment) stopUnwinding(now int64) {
	if !p.decidingLeg().OnRail() {
		p.Remainder.Undeliverable = true
		return
	}
	why := "It cannot be undone, because an account is closed or no longer has the money"
	if p.Terms.RefundOf != "" {
		why += ", so the payment " + p.Terms.RefundOf + " still reads as refunded"
	}
	p.contradict(p.first(p.decidingLeg()), why, now)
}

// contradict puts an operation in doubt until an operator accepts it as it is booked.
func (p *Payment) contradict(o *Operation, why string, now int64) {
	p.Remainder.Contradicted = o.Reference
	o.State, o.Since, o.Deliveries = Pending, now, nil
	o.Overdue, o.Unverified, o.Decision, o.ByOperator = true, false, nil, false
	o.Reason = "an operator decided done, and the place denies it. " + why +
		". Decide done to keep the books as they are, and then book what is left as a return. Refund it only if no rail was involved"
}

// listOfIDs names the first few payments, because a reason is stored in the journal.
func listOfIDs(ids []string) string {
	const maxNamed = 10
	if len(ids) > maxNamed {
		ids = append(ids[:maxNamed:maxNamed], "…")
	}
	return strings.Join(ids, ", ")
}
