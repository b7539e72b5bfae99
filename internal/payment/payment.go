package payment

import (
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// Payment is what a journal says so far. It can be stored as JSON between two calls of [Payment.Apply].
type Payment struct {
	Terms Terms `json:"terms"`
	// Due is set once a scheduled payment has taken the settings of its date. It must not be changed.
	Due *Due `json:"due,omitempty"`
	// Legs balance in each currency. Their amounts do not change once the payment has started, unless all its money goes to suspense.
	Legs []Leg `json:"legs"`
	// Dropped are the legs that were removed or changed then, and that have operations. The settlement undoes what those have done.
	Dropped []Leg `json:"dropped,omitempty"`
	// Operations are in the order of their admission.
	Operations []*Operation `json:"operations,omitempty"`
	Draft      Draft        `json:"draft,omitzero"`
	Lookups    Lookups      `json:"lookups,omitzero"`
	Flow       Flow         `json:"flow,omitzero"`
	History    History      `json:"history,omitzero"`

	// Failure is why the payment cannot go forward. Closing is true once a release was admitted, or the settlement has begun to unwind.
	Failure *Rejection `json:"failure,omitempty"`
	Closing bool       `json:"closing,omitempty"`
	// Restore is set from a restore until the places were queried for the operations that the backup lacks.
	Restore *Restore `json:"restore,omitempty"`
	// Blocked is why the executor cannot continue without an operator.
	Blocked string `json:"blocked,omitempty"`
	// ExcessAccepted is true once an operator has allowed a refund to complete although it exceeds its original.
	ExcessAccepted bool `json:"excessAccepted,omitempty"`
	// Unreadable is why an entry could not be applied. Nothing is admitted after that.
	Unreadable string `json:"unreadable,omitempty"`
	// Signals counts the callbacks and decisions.
	Signals int `json:"signals,omitempty"`

	// Returns are what rails have undone of the payment, in the order of their reports.
	Returns   []Return  `json:"returns,omitempty"`
	Remainder Remainder `json:"remainder,omitzero"`
	// Claims has one result for each receipt that the payer's money has had.
	Claims []Claim `json:"claims,omitempty"`

	// Inferred is set only for a payment of a flow without legs, whose legs and operations are a translation.
	Inferred *Inferred `json:"inferred,omitempty"`
}

// Draft is the progress of a payment before its first operation.
type Draft struct {
	// Version counts the changes of the legs. A lookup counts only for the version that it was made for.
	Version int `json:"version,omitempty"`
	// LookedUp is true once this version was looked up, and Rejection is set if a place did not accept it.
	LookedUp  bool       `json:"lookedUp,omitempty"`
	Rejection *Rejection `json:"rejection,omitempty"`
	// Since is when the current lookup began, in ms since the epoch; 0 if none is running.
	Since int64 `json:"since,omitempty"`
	// Atomic is true if one transfer can execute all legs.
	Atomic bool `json:"atomic,omitempty"`
	// Screened is true once the hooks have allowed the payment.
	Screened bool `json:"screened,omitempty"`
	// RejectedBy is the position in [Checks.Products] of the hook that has rejected it, from 1; 0 if none is known to have.
	RejectedBy int `json:"rejectedBy,omitempty"`
	// AskedAt is when the payment stopped for its caller's confirmation of this version, in ms since the epoch.
	AskedAt   int64 `json:"askedAt,omitempty"`
	Confirmed bool  `json:"confirmed,omitempty"`
}

// Flow is the state of the instances that write to the journal.
type Flow struct {
	Ended     bool `json:"ended,omitempty"`
	Cancelled bool `json:"cancelled,omitempty"`
	Settling  bool `json:"settling,omitempty"`
	Incidents int  `json:"incidents,omitempty"` // open ones
	// ErrorCode and ErrorMessage are the last error that the flow threw or set.
	ErrorCode    string `json:"errorCode,omitempty"`
	ErrorMessage string `json:"errorMessage,omitempty"`
	// Questions, Starts and Repeats are what the flow has asked its callers, and what it has ordered, oldest first.
	Questions []Question `json:"questions,omitempty"`
	Starts    Starts     `json:"starts,omitzero"`
	Repeats   []string   `json:"repeats,omitempty"`
	// Granted are the starts under named grants that are reserved.
	Granted []Granted `json:"granted,omitempty"`
	// HooksStarted is true after an [EntryHooksStarted].
	HooksStarted bool `json:"hooksStarted,omitempty"`
}

// History records when the payment reached its states. Times are ms since the epoch.
type History struct {
	// Length is the sequence number of the last entry that was applied.
	Length     int32 `json:"length"`
	AcceptedAt int64 `json:"acceptedAt"`
	// First is the first final state. Final is the current one, and empty while the payment is not final.
	First contract.State `json:"first,omitempty"`
	Final contract.State `json:"final,omitempty"`
	// AbortedLater is true if the payment was COMMITTED at first, and has been ABORTED at any time since.
	AbortedLater bool `json:"abortedLater,omitempty"`
	// ChangedAt is when the payment last became final or was reopened. Reopened counts how often it left a final state.
	ChangedAt int64 `json:"changedAt,omitempty"`
	Reopened  int   `json:"reopened,omitempty"`
	// AuditedUntil is the last entry that was appended while the audit of a restore was open.
	AuditedUntil int32 `json:"auditedUntil,omitempty"`
	// SkippedVersions and SkippedOutcomes are what a restore may have lost of Length and of Reopened. Only events count them.
	SkippedVersions int32 `json:"skippedVersions,omitempty"`
	SkippedOutcomes int   `json:"skippedOutcomes,omitempty"`
	// MayHaveEnded is true from a restore until the next outcome or doubt. Receivers may have an outcome that the restore has lost.
	MayHaveEnded bool `json:"mayHaveEnded,omitempty"`
	// Repeating is true while a recovered payment is on its way back to an outcome that it had before the restore.
	Repeating bool `json:"repeating,omitempty"`
	// RecordedAborted is true if the payment was ABORTED in the time that a restore has lost, and had moved nothing at a rail.
	RecordedAborted bool `json:"recordedAborted,omitempty"`
	// Original is zero unless a recovery has brought the payment back, or the payment continues a request to pay or a refund.
	Original OriginalTimes `json:"original,omitzero"`
	// Unwanted is true after an [EntryUnwanted].
	Unwanted bool `json:"unwanted,omitempty"`
}

// Restore is a restore from a backup: its journal entry, and its time in ms since the epoch.
type Restore struct {
	Entry int32 `json:"entry"`
	At    int64 `json:"at"`
	// LegsOpen is true if the legs may have changed after the backup. A reference does not say what amount it was sent with, so an
	// operation that an audit finds may then belong to other legs.
	LegsOpen bool `json:"legsOpen,omitempty"`
	// MaySplit is true if a split may have replaced the payee's leg after the backup, or may replace it only now.
	MaySplit bool `json:"maySplit,omitempty"`
	// DifferenceAccepted is true once an operator has let operations count that ran with other amounts than their legs have.
	DifferenceAccepted bool `json:"differenceAccepted,omitempty"`
	// FirstAcceptedAt is when the old cluster accepted a payment whose operations were recovered.
	FirstAcceptedAt int64 `json:"firstAcceptedAt,omitempty"`
}

// Rejection says why a step cannot be done. It becomes a BPMN error.
type Rejection struct {
	Code   contract.Code `json:"code"`
	Reason string        `json:"reason,omitempty"`
	// Step is that of [contract.Status]: it tells a caller whether the payer's or the payee's side rejected.
	Step string `json:"step,omitempty"`
	// ByHook is true if a hook of a tenant gave the code and the reason, which the other tenant must not learn.
	ByHook bool `json:"byHook,omitempty"`
	// Period names the limit of the payer that the payment would exceed: hour, day, week or month.
	Period string `json:"period,omitempty"`
	// Malformed is true if the task's request is a mistake of its model. That is an incident first, and no journal stores it.
	Malformed bool `json:"-"`
}

// Leg finds a leg by its id, also a dropped one; nil if there is none.
func (p *Payment) Leg(id string) *Leg {
	if l := findLeg(p.Legs, id); l != nil {
		return l
	}
	return findLeg(p.Dropped, id)
}

// side lists the debit or the credit legs.
func (p *Payment) side(side Side) []*Leg {
	var legs []*Leg
	for i := range p.Legs {
		if p.Legs[i].Side == side {
			legs = append(legs, &p.Legs[i])
		}
	}
	return legs
}

// LegState says how far a leg has been executed.
type LegState string

// The states of a leg.
const (
	LegIdle LegState = "idle" // nothing is held or moved, and nothing is under way
	LegOpen LegState = "open" // an operation is unresolved
	LegHeld LegState = "held"
	LegDone LegState = "done"
)

// State derives the state of a leg from its operations.
func (p *Payment) State(l *Leg) LegState {
	state, _ := p.standing(l)
	return state
}

// standing returns the state of a leg, with its hold if it is held and the operation that moved the money if it is done.
func (p *Payment) standing(l *Leg) (LegState, *Operation) {
	unresolved := p.last(func(o *Operation) bool { return (o.Leg == l.ID || o.Kind == Transfer) && o.Unresolved() })
	if unresolved != nil {
		return LegOpen, nil
	}
	return p.effect(p.first(l))
}

// effect is standing for one attempt at a leg, given by its first operation.
func (p *Payment) effect(first *Operation) (LegState, *Operation) {
	if !first.done() {
		return LegIdle, nil
	}
	movement := first
	if first.Kind == Hold {
		movement = p.follower(first, Book)
	}
	if movement.done() {
		if p.follower(movement, Reverse).done() {
			return LegIdle, nil
		}
		return LegDone, movement
	}
	if p.follower(first, Release).done() || movement.lostItsHold() {
		return LegIdle, nil
	}
	return LegHeld, first
}

// lostItsHold reports whether a booking was rejected because the place holds nothing, for example after a teller released the hold.
func (o *Operation) lostItsHold() bool {
	return o.failed() && (o.Code == contract.CodeHoldNotFound || o.Code == contract.CodeHoldReleased)
}

// all reports whether each of the legs is in one of the states.
func (p *Payment) all(legs []*Leg, states ...LegState) bool {
	return !slices.ContainsFunc(legs, func(l *Leg) bool { return !slices.Contains(states, p.State(l)) })
}

func (p *Payment) allLegs(state LegState) bool {
	return p.all(p.side(Debit), state) && p.all(p.side(Credit), state)
}

// MustComplete reports whether the payment is past its point of no return: the payee was paid, money was taken from a payer on a rail,
// or the payer's posting was reversed. A [Relink] begins there, and a payment that cannot be undone stays there.
func (p *Payment) MustComplete() bool {
	return p.Terms.cannotFail() || p.Remainder.Undeliverable || p.State(p.decidingLeg()) == LegDone
}

func (t Terms) cannotFail() bool { return t.IsRelink() || t.Refund != nil && t.Refund.Due }

// decidingLeg is the leg whose outcome decides whether the payment completes or is unwound.
func (p *Payment) decidingLeg() *Leg {
	payer := p.Leg(PayerLeg)
	reversesFirst := payer.Reverses != "" && p.Terms.PaidOut == ""
	if payer.OnRail() || reversesFirst {
		return payer
	}
	return p.Leg(PayeeLeg)
}

// started reports whether an operation was ever admitted. Money that moved before the payment does not count.
func (p *Payment) started() bool {
	if p.Terms.Received != "" || p.Terms.PaidOut != "" {
		return len(p.Operations) > 1
	}
	return len(p.Operations) > 0
}

// Prepared reports whether the places have accepted the current legs.
func (p *Payment) Prepared() bool { return p.Draft.LookedUp && p.Draft.Rejection == nil }

// AwaitsHooks reports whether hooks must allow the payment before money moves.
func (p *Payment) AwaitsHooks() bool { return p.Terms.Hooks && !p.Draft.Screened }
