package payment

import (
	"slices"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Kind says what an operation tells its place to do.
type Kind string

// The kinds of operations.
const (
	Hold     Kind = "hold"
	Book     Kind = "book"    // debits a hold
	Release  Kind = "release" // ends a hold without a debit
	Post     Kind = "credit"
	Reverse  Kind = "reverse" // undoes a booking or a credit
	Payout   Kind = "payout"
	Collect  Kind = "collect"
	Transfer Kind = "transfer" // executes all legs at once, at one account system
)

// State says what is known of an operation.
type State string

// The states of an operation.
const (
	Unsent   State = "unsent"   // admitted, and provably not at its place
	Open     State = "open"     // it may have been sent, and its outcome is not known
	Pending  State = "pending"  // the place has accepted it and has not finished
	Done     State = "done"     // it has its effect
	Rejected State = "rejected" // the place, or an operator in its stead, says that it has no effect
	Void     State = "void"     // it was given up while it was unsent
)

// Operation is one instruction to one place.
type Operation struct {
	// Reference is the idempotency key at the place. It is unique within the payment, and the same in every delivery.
	Reference string `json:"reference"`
	Kind      Kind   `json:"kind"`
	Leg       string `json:"leg,omitempty"` // empty for a transfer
	// Target is the reference of the hold that it ends, or of the operation that it reverses.
	Target string `json:"target,omitempty"`
	// Account is that of the leg when the operation was admitted. A leg's account changes when it goes to suspense.
	Account string `json:"account,omitempty"`
	// Rail is where a payout is sent. Attempt numbers the payouts of a payment along its route.
	Rail    string `json:"rail,omitempty"`
	Attempt int    `json:"attempt,omitempty"`
	// State is empty in an operation that a plan proposes.
	State State `json:"state,omitempty"`
	Outcome

	// Since starts the deadline and the backoff. SentAt is when the first of Deliveries was made. Both are ms since the epoch.
	Since  int64 `json:"since,omitempty"`
	SentAt int64 `json:"sentAt,omitempty"`
	// Deliveries are the entries of the deliveries that may work on the operation.
	// Invariant: if the operation is Open and there is exactly one, no other delivery can have sent it.
	Deliveries []int32 `json:"deliveries,omitempty"`
	// Overdue is true while the outcome is unknown after the deadline.
	Overdue bool `json:"overdue,omitempty"`
	Setbacks
	// Decision is an operator's. It takes effect if the next query gives no outcome.
	Decision *Decision `json:"decision,omitempty"`
	// Disputed is true once the place has denied an operation that an operator called done. The operator has either erred or made the
	// posting by hand, so the operation is neither counted nor sent again until an operator says which.
	Disputed bool `json:"disputed,omitempty"`
	// Unverified is true while the place must be queried about a resolved operation: an operator has decided it, a callback has
	// come since, or another delivery may have sent it too.
	Unverified bool `json:"unverified,omitempty"`
	Callbacks
	Parking
}

// Setbacks is what has made an operation begin again.
type Setbacks struct {
	// Rejections counts the rejections of a booking or a release, which keep their reference. Losses counts how often the place
	// had no trace of a request.
	Rejections int `json:"rejections,omitempty"`
	Losses     int `json:"losses,omitempty"`
	// Restart is set once SentAt has been moved without a sending. See [TimeOfSending].
	Restart Restart `json:"restart,omitzero"`
}

// Callbacks is what a place has reported about an operation without a query.
type Callbacks struct {
	// Notice is the most that callbacks have proved.
	Notice *Result `json:"notice,omitempty"`
	// CalledBackAgain is true if a callback that proves nothing has followed the notice of a rejected operation.
	CalledBackAgain bool `json:"calledBackAgain,omitempty"`
}

// Outcome is what a place, or an operator, has said about an operation.
type Outcome struct {
	Code   contract.Code `json:"code,omitempty"`
	Reason string        `json:"reason,omitempty"`
	// ProviderReference is the place's own name for the operation, such as a receipt number.
	ProviderReference string `json:"providerReference,omitempty"`
	// RequestID is a provider's reference that names only the request, and so is no receipt.
	RequestID string `json:"providerRequestId,omitempty"`
	// Resendable goes with an unknown outcome at a place that cannot be queried. Only an operator can have it sent again.
	Resendable bool `json:"resendable,omitempty"`
	// Charge is what the place took by itself beside the amount.
	Charge money.Amount `json:"charge,omitzero"`
	// ByOperator is true if an operator decided the outcome.
	ByOperator bool `json:"byOperator,omitempty"`
	// DecidedBy names that operator. Journals of data format 3 lack it.
	DecidedBy string `json:"decidedBy,omitempty"`
	// Halted is true if the cause of a failure is the tenant's own account at a rail.
	Halted bool `json:"halted,omitempty"`
	// Scope is what else that cause concerns, in the terms of package rail; empty if the rail has not said.
	Scope string `json:"scope,omitempty"`
	// NextRail goes with Halted if another rail of the route could take the payout. Without it, the next attempt stays on this one.
	NextRail string `json:"nextRail,omitempty"`
	// RuledOut is true if a payout was not sent because the rail's lookup has rejected it.
	RuledOut bool `json:"ruledOut,omitempty"`
	// Action is set only while a collection is pending.
	Action Action `json:"action,omitzero"`
	// ExpectedBy is when a rail will have finished a pending operation, in ms since the epoch; 0 if it has not said.
	ExpectedBy int64 `json:"expectedBy,omitempty"`
	// Cancellable is true while a payout is pending at a rail that can cancel it.
	Cancellable bool `json:"cancellable,omitempty"`
}

// ScopeOperation is the scope of a cause that concerns no other operation.
const ScopeOperation = "operation"

// Decidable reports whether an operator may decide an operation.
func Decidable(p *Payment, o *Operation) bool {
	if IsMember(o) { // its submission must never be sent after the decision
		return o.Overdue && !o.Member.Repeatable
	}
	return o.Overdue || o.State == Pending && p.Terms.Ruleset().Queues
}

// Unresolved reports whether the operation may still take effect.
func (o *Operation) Unresolved() bool {
	return o.State == Unsent || o.State == Open || o.State == Pending
}

func (o *Operation) done() bool { return o != nil && o.State == Done }

func (o *Operation) failed() bool { return o != nil && (o.State == Rejected || o.State == Void) }

// ClaimedBy reports whether a delivery may work on the operation.
func (o *Operation) ClaimedBy(delivery int32) bool { return slices.Contains(o.Deliveries, delivery) }

// FirstSentBy reports whether a delivery is the only one that can send the operation. It need not query first.
func (o *Operation) FirstSentBy(delivery int32) bool {
	return o.State == Open && !o.Disputed && len(o.Deliveries) == 1 && o.Deliveries[0] == delivery
}

// Operation finds an operation by its reference; nil if the journal has none.
func (p *Payment) Operation(reference string) *Operation {
	return p.last(func(o *Operation) bool { return o.Reference == reference })
}

func (p *Payment) last(matches func(*Operation) bool) *Operation {
	for _, o := range slices.Backward(p.Operations) {
		if matches(o) {
			return o
		}
	}
	return nil
}

// first returns the latest operation that began to execute a leg; nil if there is none.
func (p *Payment) first(l *Leg) *Operation {
	kind := l.firstKind()
	if kind == Payout { // an attempt that succeeded late counts before a later one that failed
		if standing := p.last(func(o *Operation) bool { return isPayout(o) && !o.failed() }); standing != nil {
			return standing
		}
	}
	return p.last(func(o *Operation) bool {
		return o.Kind == Transfer || o.Leg == l.ID && o.Kind == kind && o.Target == ""
	})
}

// follower returns the latest operation of a kind that ends or reverses another one; nil if there is none.
func (p *Payment) follower(target *Operation, kind Kind) *Operation {
	return p.last(func(o *Operation) bool { return o.Kind == kind && o.Target == target.Reference })
}

// propose returns the next operation of a kind for a leg, without admitting it. target may be nil.
func (p *Payment) propose(l *Leg, kind Kind, target *Operation) *Operation {
	if kind == Payout {
		return p.nextPayout()
	}
	o := &Operation{Kind: kind}
	if kind == Transfer {
		o.Reference = p.Terms.TransactionID + ":" + string(kind)
		return o
	}
	o.Leg, o.Account = l.ID, l.Account
	if target != nil {
		o.Target, o.Account, o.Rail = target.Reference, target.Account, target.Rail
	}
	earlier := 0
	for _, other := range p.Operations {
		if other.Leg == l.ID && other.Kind == kind {
			earlier++
		}
	}
	o.Reference = reference(p.Terms.TransactionID, l.ID, kind, earlier)
	return o
}

// reference derives the idempotency key of an operation. A rejection is final for its key, so a further attempt has a number.
func reference(payment, leg string, kind Kind, earlier int) string {
	principal := leg == PayerLeg || leg == PayeeLeg
	switch {
	case earlier > 0:
		return payment + ":" + leg + "-" + strconv.Itoa(earlier) + ":" + string(kind)
	case principal && kind != Reverse: // only one of these two legs can have this kind
		return payment + ":" + string(kind)
	}
	return payment + ":" + leg + ":" + string(kind)
}

// adoptCharge takes the charge that a callback has proved, if the query that found the success had none.
func (o *Operation) adoptCharge() {
	if !o.done() || o.Charge.IsPositive() {
		return
	}
	if o.Notice != nil && o.Notice.Finding == FoundDone {
		o.Charge = o.Notice.Charge
	}
}
