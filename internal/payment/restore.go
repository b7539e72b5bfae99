package payment

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// BlockedByOpenLegs is why a payment waits whose audit has found an operation while [Restore.LegsOpen] is set.
const BlockedByOpenLegs = "the hub was restored from a backup, and money moved before the restore with fees or splits that the backup " +
	"may lack. Run payhub backup recover. If that does not have the payment, compare its legs with the books, and decide retry if they agree"

// BlockedByOtherAmounts begins the reason why a payment waits whose audit has found an operation that differs from its leg.
const BlockedByOtherAmounts = "the hub was restored from a backup, and a lost payment under this key ran with other amounts. " +
	"Decide retry to keep what has run: the payment commits if its payee was paid, and otherwise aborts. " +
	"Then reconcile the day, and book the difference"

// SignalRecoveredOutcome, followed by the length of the recorded journal, is a [SignalRecovered] that also brings back why the payment
// was stopped. Stored journals with the older name fold as they did.
const SignalRecoveredOutcome = "recovered outcome "

// CodeLostInRestore is the code of a payment whose flow a restore has lost before it paid.
const CodeLostInRestore contract.Code = "LOST_IN_RESTORE"

const reasonLost = "the hub was restored from a backup that lacks this payment, which had not paid yet. " +
	"Send it again under a new key, or retry its row if it is part of a batch"

// versionsPerRestore is more than a restore can lose of a journal. It serves a payment that ends before the recovery has its record.
const versionsPerRestore = 1000

// MarkLost gives a recorded payment the restore as its failure, unless it had ended or sent its money. It reports whether it has.
func MarkLost(recorded *Payment) bool {
	if WasStopped(recorded) || recorded.MustComplete() || slices.ContainsFunc(recorded.Operations, mayPay) {
		return false
	}
	recorded.Failure = &Rejection{Code: CodeLostInRestore, Reason: reasonLost, Step: StepFlow}
	return true
}

// wasRecreated reports whether a recovery has made a payment anew, without its flow. If its payout turns out to be unsent, the
// restore is why it fails.
func wasRecreated(p *Payment) bool {
	if p.Restore == nil || !p.Terms.Ruleset().StopsAfterRestore {
		return false
	}
	first := p.Restore.FirstAcceptedAt
	return first != 0 && first < p.History.AcceptedAt
}

// WasStopped reports whether a payment was cancelled, rejected or released before its payee was paid.
func WasStopped(p *Payment) bool {
	stopped := p.Failure != nil || p.Closing || p.Flow.Ended
	return stopped && p.State(p.Leg(PayeeLeg)) != LegDone
}

// MayBeginMovement reports whether a payment can still send an operation that neither completes nor unwinds what has moved.
func MayBeginMovement(p *Payment) bool {
	mayBeSentAgain := func(o *Operation) bool { return o.State == Open && p.MayVoid(o) }
	return !p.MustComplete() && (!WasStopped(p) || slices.ContainsFunc(p.Operations, mayBeSentAgain))
}

// recordedFailure returns why a recorded payment cannot go forward; nil if it can.
func recordedFailure(recorded *Payment) *Rejection {
	goesOn := recorded.MustComplete() && !rejectedCollection(recorded)
	if !WasStopped(recorded) || goesOn {
		return recorded.Failure
	}
	s := recorded.aborted()
	return cmp.Or(recorded.Failure, recorded.Draft.Rejection, &Rejection{Code: s.Code, Reason: s.Reason, Step: s.Step})
}

func (p *Payment) applyRestore(e Entry) error {
	if p.History.Final != "" {
		return nil
	}
	at, err := strconv.ParseInt(e.Name, 10, 64)
	if err != nil {
		return err
	}
	var model struct {
		Steps []contract.Step `json:"steps"`
	}
	if err := json.Unmarshal(e.Variables, &model); err != nil {
		return err
	}
	if p.Terms.Ruleset().StableEvents {
		p.History.SkippedVersions += versionsPerRestore
		p.History.MayHaveEnded = p.Terms.Ruleset().NewOutcomeAfterDoubt || p.Status().State != contract.InDoubt
	}
	before := cmp.Or(p.Restore, &Restore{})
	p.requireAudit(e, at)
	p.Restore.LegsOpen = before.LegsOpen || mayChangeLegs(p, model.Steps)
	splits := p.Terms.Ruleset().OpenSplits && p.Terms.Refund == nil && slices.Contains(model.Steps, contract.StepSplit)
	p.Restore.MaySplit = before.MaySplit || splits && !p.started()
	p.Restore.FirstAcceptedAt = before.FirstAcceptedAt
	return nil
}

// mayChangeLegs reports whether a rate, a fee hook or one of the steps of the flow can still change the legs.
func mayChangeLegs(p *Payment, steps []contract.Step) bool {
	if p.started() {
		return false
	}
	if Unpriced(p) || p.Terms.FeeHooks && !p.Draft.Screened {
		return true
	}
	if AwaitsDue(p) && p.Restore.At >= p.Terms.ExecuteAt { // it may have taken other fees, or another route
		return true
	}
	addsLeg := func(s contract.Step) bool { return edits[s] != nil }
	return p.Terms.Refund == nil && slices.ContainsFunc(steps, addsLeg)
}

// NeedsRecordedLegs reports whether the finding of an audit must wait, because it is not known for which legs the money has moved.
func NeedsRecordedLegs(p *Payment, found Result) bool {
	return p.Restore != nil && p.Restore.LegsOpen && found.Finding != FoundRejected
}

// MayConfirmLegs reports whether the places can stand in for a record of the legs. A flow that asks for money to move has computed its
// fees and splits again, and a place confirms an operation only for the amount that it has executed. Any other step may lack legs.
func MayConfirmLegs(p *Payment, step contract.Step) bool {
	movesMoney := step == contract.StepTransfer || step == contract.StepReserve || step == contract.StepDeliver
	if !movesMoney || !p.Terms.Ruleset().StopsAfterRestore || !p.Prepared() || p.AwaitsHooks() {
		return false
	}
	return !p.Draft.Atomic // The receipt of a transfer has only its debit, so it does not show how that was divided.
}

// acceptLegs takes an operator's word that the operations which ran before the restore count for the journal's legs.
func acceptLegs(p *Payment) {
	switch {
	case p.Restore == nil:
	case p.Blocked == BlockedByOpenLegs:
		p.Restore.LegsOpen, p.Restore.MaySplit = false, false
	case strings.HasPrefix(p.Blocked, BlockedByOtherPayee):
		p.Restore.MaySplit = false
	case strings.HasPrefix(p.Blocked, BlockedByOtherAmounts):
		p.Restore.LegsOpen, p.Restore.MaySplit, p.Restore.DifferenceAccepted = false, false, true
		// A hold of another amount cannot cover a new payout.
		p.Failure = cmp.Or(p.Failure, &Rejection{Code: CodeLostInRestore, Reason: reasonLost, Step: StepFlow})
	}
}

// requireAudit withdraws every proof that an operation was not sent, and starts the deadlines again.
func (p *Payment) requireAudit(e Entry, restoredAt int64) {
	p.Restore = &Restore{Entry: e.Sequence, At: restoredAt}
	p.Draft.Since = 0
	for _, o := range p.Operations {
		o.Deliveries = nil
		if o.State == Unsent {
			restartDeadline(o, e.At) // It may have been sent after the backup, at an unknown time.
			o.State = Open
		}
		if o.Unresolved() {
			restartDeadline(o, e.At)
			o.Deliveries, o.Member.Restored = []int32{e.Sequence}, IsMember(o)
		}
		if o.State == Rejected && p.PlaceOf(o).OnRail() { // the callback of a late success may be lost
			o.Since, o.Unverified = e.At, true
		}
	}
}

// recover adopts the legs and operations that were recorded after the backup. An audit finds operations only for the legs that it
// knows, and the flow may have added legs since. If the payment has meanwhile admitted other operations, its own journal counts.
func (p *Payment) recover(recorded *Payment, e Entry) error {
	if err := validateLegs(recorded.Legs); err != nil {
		return err
	}
	for _, o := range recorded.Operations {
		if o == nil || o.Kind != Transfer && recorded.Leg(o.Leg) == nil {
			return errors.New("a recovered operation has no leg")
		}
	}
	p.History.Original = cmp.Or(recorded.History.Original, p.History.Original)
	if p.Terms.Ruleset().StopsAfterRestore {
		p.History.adoptOutcomes(recorded)
	}
	if IsLateSuccess(p, recorded) {
		return nil
	}
	if p.Terms.Ruleset().StableEvents {
		h, lost := &p.History, recorded.History
		h.SkippedVersions = max(h.SkippedVersions, lost.SkippedVersions+lost.Length)
		h.SkippedOutcomes = max(h.SkippedOutcomes, lost.SkippedOutcomes+lost.Reopened-h.Reopened)
		h.Repeating = lost.Final != ""
		if h.Repeating && p.Undecided() != nil { // Receivers have learned of that doubt.
			h.Repeating = false
			h.SkippedOutcomes++
		}
	}
	if strings.HasPrefix(e.Name, SignalRecoveredOutcome) {
		recorded.Failure = recordedFailure(recorded)
		if !p.started() {
			p.Failure = cmp.Or(recorded.Failure, p.Failure)
		}
	}
	own := func(o *Operation) bool { return recorded.Operation(o.Reference) == nil }
	if !recorded.started() || slices.ContainsFunc(p.Operations, own) {
		return nil
	}
	sameAmount := func(a, b Leg) bool { return a.ID == b.ID && a.Amount == b.Amount }
	sameLegs := slices.EqualFunc(p.Legs, recorded.Legs, sameAmount)
	if wholeInSuspense(recorded) {
		sameLegs = sameAmount(*p.Leg(PayerLeg), *recorded.Leg(PayerLeg))
	}
	if p.started() && !sameLegs { // its references were used again, for other legs
		return nil
	}
	if p.Terms.Ruleset().KeepsSuspense && divertedSince(p, recorded) {
		return nil
	}
	p.Legs, p.Operations, p.Failure, p.Closing = recorded.Legs, recorded.Operations, recorded.Failure, recorded.Closing
	p.Draft, p.Dropped, p.Blocked = recorded.Draft, recorded.Dropped, ""
	p.Lookups.AccountAttributes = withAttributes(p.Lookups.AccountAttributes, recorded.Lookups.AccountAttributes)
	p.Remainder.Undeliverable = recorded.Remainder.Undeliverable
	adoptDue(p, recorded.Due)
	p.requireAudit(e, e.At)
	p.Restore.FirstAcceptedAt = recorded.History.AcceptedAt
	return nil
}

// adoptOutcomes remembers that a payment has failed or was reopened in the time that a restore has lost. Others may have acted on that.
func (h *History) adoptOutcomes(recorded *Payment) {
	lost := recorded.History
	h.Unwanted = h.Unwanted || lost.Unwanted
	if lost.Final == contract.Aborted && Returnable(recorded) == nil {
		h.RecordedAborted = true
	}
	if h.Final == "" && lost.Reopened > h.Reopened {
		h.First, h.Reopened = lost.First, lost.Reopened
	}
}

// IsLateSuccess reports whether a restored payment has found its payout done, which the rail had rejected before the restore.
func IsLateSuccess(p, recorded *Payment) bool {
	if !p.Terms.Ruleset().StopsAfterRestore {
		return false
	}
	if p.History.Final != contract.Committed || recorded.History.First != contract.Aborted || !IsVoid(recorded) {
		return false
	}
	wasRejected := func(o *Operation) bool {
		own := p.Operation(o.Reference)
		return o.State == Rejected && own.done() && p.PlaceOf(own).OnRail()
	}
	return slices.ContainsFunc(recorded.Operations, wasRejected)
}

// divertedSince reports whether money went to suspense after a restore, under the reference of a recorded credit that never reached
// its payee. A query would confirm that reference, and the recorded legs would show the payee as paid.
func divertedSince(p, recorded *Payment) bool {
	if !wholeInSuspense(p) || p.first(p.Leg(PayeeLeg)) == nil {
		return false
	}
	return !wholeInSuspense(recorded) && recorded.State(recorded.Leg(PayeeLeg)) != LegDone
}

// Candidates lists the operations that may have run before a restore, although the journal shows no outcome: the unresolved ones, and
// those that some step could admit next. Each one that a place confirms leads to further candidates. Releases come last.
func (p *Payment) Candidates() []*Operation {
	candidates := p.allUnresolved()
	payee := p.Leg(PayeeLeg)
	payouts := p.laterPayouts()
	switch {
	case len(candidates) > 0:
		candidates = append(candidates, payouts...)
	case p.MustComplete():
		candidates = p.completion()
	case len(payouts) > 0:
		candidates = append(payouts, p.unwinding()...)
	case p.covered() && p.first(payee) == nil:
		candidates = append([]*Operation{p.propose(payee, payee.firstKind(), nil)}, p.unwinding()...)
	case !p.started() && mayHaveTransferred(p):
		candidates = append(p.untriedDebits(), p.propose(nil, Transfer, nil))
	default:
		candidates = append(p.untriedDebits(), p.unwinding()...)
	}
	// No operation can have run on a party that has no account.
	return slices.DeleteFunc(candidates, func(o *Operation) bool {
		return o.Kind != Transfer && o.Account == "" && !p.Leg(o.Leg).OnRail()
	})
}

// mayHaveTransferred reports whether one transfer may have executed the legs, as they are now or as they were before the restore.
func mayHaveTransferred(p *Payment) bool {
	payer, payee := p.Leg(PayerLeg).Place, p.Leg(PayeeLeg).Place
	if p.Restore != nil && p.Restore.MaySplit { // The payee's leg may have been at any system of its tenant.
		payee.System = payer.System
	}
	return p.Draft.Atomic || payer == payee && p.Restore != nil && p.Restore.LegsOpen
}

// discover adds an operation that ran before a restore. It returns nil if no step could have admitted it.
func (p *Payment) discover(reference string, now int64) *Operation {
	candidates := p.Candidates()
	i := slices.IndexFunc(candidates, func(o *Operation) bool { return o.Reference == reference })
	if i < 0 {
		return nil
	}
	o := p.admit(candidates[i], now)
	o.State, o.SentAt, o.Restart, o.Deliveries = Open, now, Restart{At: now}, []int32{p.Restore.Entry}
	p.Closing = p.Closing || o.Kind == Release
	p.supersedePayouts(o)
	return o
}

// Ordered returns a leg as the terms have named it, before any diversion to suspense or to the receivables; nil if they have not.
func (t Terms) Ordered(id string) *Leg {
	return cmp.Or(findLeg(t.OrderedLegs, id), findLeg(t.Legs, id))
}

// RecreationTerms returns the terms with which a lost payment starts again. They have its present legs, because the settlement starts
// before the recorded state arrives, and must not complete the payment without its fees and splits.
func RecreationTerms(p *Payment) Terms {
	t := p.Terms
	t.Legs, t.OrderedLegs, t.SkipsHooks = p.Legs, nil, len(t.CommittedHooks()) > 0
	for _, id := range []string{PayerLeg, PayeeLeg} {
		ordered, present := p.Terms.Ordered(id), p.Leg(id)
		if ordered != nil && present != nil && (ordered.Role != present.Role || ordered.Account != present.Account) {
			t.OrderedLegs = append(t.OrderedLegs, *ordered)
		}
	}
	return t
}
