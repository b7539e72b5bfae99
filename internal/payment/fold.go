package payment

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// Fold applies the entries of a journal, from its first one on.
func Fold(entries []Entry) *Payment {
	p := &Payment{}
	for _, e := range entries {
		p.Apply(e)
	}
	return p
}

// Apply folds the next entry into the payment. An entry that cannot be applied puts the payment in doubt for good.
func (p *Payment) Apply(e Entry) {
	p.History.Length = e.Sequence
	if p.Unreadable != "" {
		return
	}
	if err := p.apply(e); err != nil {
		p.Unreadable = fmt.Sprintf("entry %d: %v", e.Sequence, err)
	}
	p.enforceClaims(e.At)
	if p.Restore != nil {
		p.History.AuditedUntil = e.Sequence
	}
	p.noteOutcome(e.At)
}

func (p *Payment) apply(e Entry) error {
	if e.Opens() {
		return p.open(e)
	}
	if len(p.Legs) == 0 {
		return errors.New("the journal does not begin with the terms")
	}
	switch e.Kind {
	case record.JournalStep:
		p.applyStep(e)
	case record.JournalReport:
		report, err := decodeReport(e.Variables)
		if err != nil {
			return err
		}
		return p.applyReport(report, e.At)
	case record.JournalSignal:
		return p.applySignal(e)
	case record.JournalRestored:
		return p.applyRestore(e)
	case record.JournalWithdrawn:
		p.withdrawQuestion(e.Ref)
	case record.JournalClient: // adapters and operators keep records here, and only a seal concerns an operation
		p.Remainder.note(e)
		p.noteRepeat(e)
		p.History.Unwanted = p.History.Unwanted || e.Name == EntryUnwanted
		applySeal(p, e)
		return p.Flow.applyHookEntry(e)
	default:
		return p.Flow.apply(e)
	}
	return nil
}

func (p *Payment) open(e Entry) (err error) {
	p.History.AcceptedAt = e.At
	if p.Terms, err = decodeTerms(e.Variables); err != nil {
		return err
	}
	p.History.Original, p.Terms.OriginalTimes = p.Terms.OriginalTimes, OriginalTimes{}
	if _, known := rulesets[p.Terms.Rules]; !known {
		return fmt.Errorf("rules version %d needs a newer payhub", p.Terms.Rules)
	}
	legs, err := p.Terms.firstLegs()
	if err != nil {
		return err
	}
	p.Legs = legs
	pinPayer(p)
	pinPayee(p)
	if start := p.Terms.Start; start != nil && start.Refusal.Code != "" && p.Terms.Ruleset().Refusals {
		p.Failure = new(start.Refusal)
	}
	if p.Terms.Received != "" {
		received := p.propose(p.Leg(PayerLeg), Collect, nil)
		received.State, received.ProviderReference, received.Since = Done, p.Terms.Received, e.At
		if p.Terms.Unverified && p.Terms.Ruleset().VerifiesReceipts {
			received.State = Pending
		}
		p.Operations = append(p.Operations, received)
	}
	if p.Terms.PaidOut != "" {
		paid := p.nextPayout()
		paid.State, paid.ProviderReference, paid.Since = Done, p.Terms.PaidOut, e.At
		p.Operations = append(p.Operations, paid)
	}
	return nil
}

func (f *Flow) apply(e Entry) error {
	switch e.Kind {
	case record.JournalError:
		f.ErrorCode, f.ErrorMessage = e.Name, ""
		return f.setError(e.Variables)
	case record.JournalSet:
		return f.setError(e.Variables)
	case record.JournalIncident:
		f.Incidents++
	case record.JournalResolved:
		f.Incidents--
	case record.JournalSettling, record.JournalSettled:
		f.Settling = e.Kind == record.JournalSettling
	case record.JournalEnd:
		f.Ended, f.Cancelled = true, e.Name == record.InstanceTerminated
	default:
		return fmt.Errorf("unknown kind %q", e.Kind)
	}
	return nil
}

// setError reads the error variables. A flow can set them to any value, and one that is no string is kept as JSON.
func (f *Flow) setError(variables []byte) error {
	var set map[string]json.RawMessage
	if err := json.Unmarshal(variables, &set); err != nil {
		return err
	}
	for name, into := range map[string]*string{VarErrorCode: &f.ErrorCode, VarErrorMessage: &f.ErrorMessage} {
		value, ok := set[name]
		if !ok {
			continue
		}
		*into = ""
		if json.Unmarshal(value, into) != nil {
			*into = string(value)
		}
	}
	return nil
}

// applyStep admits what the step needs, and lets this delivery claim it.
func (p *Payment) applyStep(e Entry) {
	step := contract.Step(e.Name)
	p.Lookups.noteStep(e)
	_ = p.Edit(step, e.Variables) // the worker repeats the call, and throws the rejection
	if p.Restore == nil {
		p.giveUpUnsent(step, e.At)
	}
	plan := p.Plan(step)
	if plan.Lookup && p.Draft.Since == 0 {
		p.Draft.Since = max(e.At, p.Terms.ExecuteAt)
	}
	if plan.Confirm {
		p.ask(e.At)
	}
	for _, o := range plan.Operations {
		p.claim(o, e)
	}
}

// maxLosses is how often a request that its place has provably lost is sent in all, under rules without queues.
const maxLosses = 3

// giveUpUnsent voids the operations that were provably never sent and are no longer wanted.
func (p *Payment) giveUpUnsent(step contract.Step, now int64) {
	unwinds := step == contract.StepRelease || step == contract.StepSettle && p.Flow.Ended
	if unwinds && p.mayUnwind() {
		p.Closing = true
	}
	for _, o := range p.Operations {
		if o.State != Unsent {
			continue
		}
		if p.Terms.Ruleset().Queues { // the executor reports an expiry, and a completion has none
			if p.Closing && p.MayVoid(o) {
				o.State = Void
			}
			continue
		}
		expired := !o.Parked && Age(o.Since, now) >= p.Terms.Timeout() || o.Losses >= maxLosses
		if expired {
			p.resolve(o, Void, Outcome{Code: contract.CodeTimeout, Reason: p.describe(o) + " could not be delivered in time"}, now)
		} else if p.Closing {
			o.State = Void
		}
	}
}

// claim lets a delivery work on an operation. Only a delivery with an entry of its own can be the first to send one.
func (p *Payment) claim(o *Operation, e Entry) {
	if o.State != "" && o.State != Unsent {
		o.Deliveries = append(o.Deliveries, e.Sequence)
		o.Unverified = o.Unverified && !o.Unresolved() // this delivery queries after the callback
		return
	}
	if e.Ref != 0 || o.Waiting() {
		return
	}
	if o.State == "" {
		o = p.admit(o, e.At)
		if waitsForSubmission(p, o) {
			o.wait(Result{}, e.At)
			return
		}
	}
	o.State, o.SentAt, o.Deliveries = Open, e.At, []int32{e.Sequence}
}

// admit adds a proposed operation to the journal's, or reopens the one that it repeats.
func (p *Payment) admit(proposed *Operation, now int64) *Operation {
	o := p.Operation(proposed.Reference)
	if o == nil {
		o = proposed
		p.Operations = append(p.Operations, o)
	}
	o.Since, o.Unverified, o.Disputed = now, false, false
	if p.Terms.Ruleset().Queues {
		o.Parking = Parking{}
	}
	return o
}

func (p *Payment) applySignal(e Entry) error {
	s, err := fastjson.Decode[Signal](e.Variables)
	if err != nil {
		return err
	}
	if s.Granted != nil {
		p.Flow.addGranted(*s.Granted)
		return nil
	}
	p.Signals++
	noteReturns(p, s.Returns)
	if s.Recovered != nil {
		noteReturns(p, s.Recovered.Returns)
		p.noteClaims(s.Recovered.Claims)
		p.addRepeats(s.Recovered.Flow.Repeats...)
		p.recoverStarts(s.Recovered)
		p.Remainder.Contradicted = cmp.Or(p.Remainder.Contradicted, s.Recovered.Remainder.Contradicted)
		p.Lookups.noteIdentities(s.Recovered.Lookups.Identities)
		return p.recover(s.Recovered, e)
	}
	if s.Decision != nil && s.Decision.Decision == contract.DecideRetry {
		for _, o := range p.allUnresolved() {
			o.Disputed, o.RetryAt = false, 0
		}
		acceptLegs(p)
		p.ExcessAccepted = p.ExcessAccepted || AwaitsExcessDecision(p)
		return nil
	}
	if e.Name == SignalCancellation {
		cancel(p, s.By)
	}
	if s.Confirmation != nil {
		p.confirm(*s.Confirmation, e.At)
	}
	switch o := p.Operation(s.Reference); {
	case o == nil:
	case s.Submission != nil:
		applySubmission(p, o, *s.Submission, e.At)
	case s.Decision != nil:
		applyDecision(p, o, s, e.At)
	case !distrustRejection(p, o, s.Notice, e.At):
		applyCallback(p, o, s, e.At)
	}
	return nil
}

func applyDecision(p *Payment, o *Operation, s Signal, now int64) {
	switch {
	case s.Revises:
		revise(p, o, s.Decision, now)
	case s.Decision.Decision == contract.DecideResend:
		resend(o, now)
	case p.decideClaim(o, *s.Decision):
	case Decidable(p, o) && (o.Overdue || s.WhilePending):
		o.Decision = s.Decision
	}
}

func applyCallback(p *Payment, o *Operation, s Signal, now int64) {
	if s.Notice != nil && s.Notice.Return != nil {
		noteReturns(p, []Return{*s.Notice.Return})
	}
	if s.Action != nil && o.State == Pending {
		o.Action = *s.Action
	}
	if s.Notice == nil && o.State == Rejected && o.Notice != nil {
		o.CalledBackAgain = true
	}
	o.note(s.Notice)
	if p.Terms.Ruleset().LateCharges {
		o.adoptCharge()
	}
	if o.done() && !o.ByOperator && !s.Requery {
		reopenMismatch(o, now)
		return
	}
	o.Unverified = true
	if !o.Unresolved() {
		o.Since, o.Deliveries = now, nil // a query that began before the callback confirms nothing
	}
}

// noteOutcome records when the payment becomes final, and when it is reopened.
func (p *Payment) noteOutcome(now int64) {
	final := p.finalState()
	h := &p.History
	switch {
	case !h.Repeating && !h.MayHaveEnded:
	case final != "":
		h.Repeating, h.MayHaveEnded = false, false
	case p.Status().State == contract.InDoubt: // Receivers learn of the doubt, so the outcome is news again.
		h.Repeating, h.MayHaveEnded = false, false
		h.SkippedOutcomes++
	}
	// It has succeeded late, before it could end as it was recorded.
	if h.RecordedAborted && h.First != contract.Aborted && Returnable(p) != nil {
		h.First, h.Reopened = cmp.Or(h.First, contract.Aborted), max(h.Reopened, 1)
	}
	if final == h.Final {
		return
	}
	if h.Final != "" {
		h.Reopened++
	}
	if h.First == "" {
		h.First = final
	}
	h.AbortedLater = h.AbortedLater || h.First == contract.Committed && final == contract.Aborted
	h.Final, h.ChangedAt = final, now
}
