package payment

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

// Membership is the part of a payout that goes to its rail in a submission. Its transitions are:
//
//	waiting        -- FoundJoined -->    waiting, in a gathering; it can still be cancelled, expire or take another rail
//	waiting        -- EntrySealed -->    Pending, as a member; only its submission sends it
//	member         -- a release -->      waiting
//	being audited  -- FoundSuspect -->   in doubt, as a member of a submission that is never sent
//
// The seal is an entry of the payment's own journal. That decides its race with a cancellation, and keeps it out of a second submission.
type Membership struct {
	// Gathering is the submission that the payout waits for, and Submission is the one that has sealed it.
	Gathering  string `json:"gathering,omitempty"`
	Submission string `json:"submission,omitempty"`
	// Repeatable is true while the submission is in doubt and may be sent again. Its members can then be decided only together.
	Repeatable bool `json:"repeatable,omitempty"`
	// Restored is true if a restore may have lost what became of the member.
	Restored bool `json:"restored,omitempty"`
	// Distrusted is such a member's rejection, if only an operator can accept that.
	Distrusted *Result `json:"distrustedRejection,omitempty"`
	// Former is the submission that it had joined before a restore lost what became of that. A statement may still name it.
	Former string `json:"former,omitempty"`
	// Sequence is that of the last [SubmissionUpdate].
	Sequence int32 `json:"sequence,omitempty"`
	// Debit is set if the provider has booked the member although it has rejected it.
	Debit RejectedDebit `json:"rejectedDebit,omitzero"`
}

// EntrySealed and SignalSubmission begin the names of entries that have a [Signal] with a [SubmissionUpdate].
const (
	EntrySealed      = "sealed "
	SignalSubmission = "submission "
)

// SubmissionUpdate is what a submission reports to a member. Without Release or Decision, it sets or clears the member's doubt.
type SubmissionUpdate struct {
	Submission string `json:"submission"`
	// Sequence orders the updates of one submission, because a stalled node may deliver an old one late.
	Sequence   int32  `json:"sequence,omitempty"`
	Doubt      string `json:"reason,omitempty"`
	Repeatable bool   `json:"repeatable,omitempty"`
	// Decision is an operator's, for all members.
	Decision *Decision `json:"decision,omitempty"`
	// Release means that the provider does not have the submission, so the member waits again. With Renew its expiry starts again,
	// and with StoppedBy, an operator, it is cancelled.
	Release   bool   `json:"release,omitempty"`
	Renew     bool   `json:"renew,omitempty"`
	StoppedBy string `json:"by,omitempty"`
	// Debit is set in place of all other fields. Such an update has no sequence, so earlier releases ignore it.
	Debit DebitEvent `json:"debitEvent,omitempty"`
}

// IsMember reports whether a submission has sealed an operation.
func IsMember(o *Operation) bool { return o.Member.Submission != "" }

// IsGathering reports whether a payout of the payment waits for the sealing of a submission.
func IsGathering(p *Payment) bool {
	return slices.ContainsFunc(p.Operations, func(o *Operation) bool { return o.Waiting() && o.Member.Gathering != "" })
}

// MaySeal reports whether a submission can take an operation.
func MaySeal(p *Payment, o *Operation) bool {
	switch {
	case p.Unreadable != "", p.Restore != nil, !p.Terms.Ruleset().SlowRails:
		return false
	case !isPayout(o), !o.Waiting(), hasOutcomeNotice(o):
		return false
	}
	return !p.MayVoid(o) || !WasStopped(p)
}

func hasOutcomeNotice(o *Operation) bool { return o.Notice != nil && o.Notice.Finding != FoundPending }

// ReportOn returns what its provider has reported about a member, even if that awaits an operator; nil if there is nothing.
func ReportOn(o *Operation) *Result {
	if hasOutcomeNotice(o) {
		return o.Notice
	}
	return cmp.Or(o.Member.Distrusted, o.Notice)
}

// waitsForSubmission reports whether a payout is admitted as waiting. No delivery sends it, so a crash leaves nothing in doubt.
func waitsForSubmission(p *Payment, o *Operation) bool {
	return isPayout(o) && p.Lookups.Submitter != "" && o.Rail == p.Lookups.Submitter
}

func applySeal(p *Payment, e Entry) {
	var s Signal
	if !strings.HasPrefix(e.Name, EntrySealed) || json.Unmarshal(e.Variables, &s) != nil || s.Submission == nil {
		return
	}
	if o := p.Operation(s.Reference); o != nil && MaySeal(p, o) {
		o.State, o.Parked, o.Since, o.SentAt = Pending, false, e.At, e.At
		o.Member = Membership{Submission: s.Submission.Submission}
	}
}

// suspect puts a payout in doubt that may have gone out before a restore, as a member of a submission that is never sent.
func suspect(o *Operation, r Result) {
	former := cmp.Or(o.Member.Former, o.Member.Submission, o.Member.Gathering)
	o.Overdue, o.Reason, o.Member = true, r.Reason, Membership{Submission: r.Submission, Former: former, Restored: true}
}

func applySubmission(p *Payment, o *Operation, u SubmissionUpdate, now int64) {
	switch {
	case u.Debit != "":
		applyDebitEvent(p, o, u.Debit, now)
		return
	case !IsMember(o), o.Member.Submission != u.Submission, u.Sequence <= o.Member.Sequence:
		return
	case !o.Unresolved(), o.Decision != nil:
		return
	}
	o.Member.Sequence = u.Sequence
	isGivenUp := u.Decision != nil && u.Decision.Decision == contract.DecideRejected
	switch {
	case o.Member.Distrusted != nil && !isGivenUp: // Its provider has rejected it, so no word about the others pays or repeats it.
		o.Member.Repeatable = u.Repeatable
	case u.Decision != nil:
		o.Decision = u.Decision
	case hasOutcomeNotice(o):
	case u.Release:
		release(p, o, u, now)
	default:
		o.State, o.Overdue, o.Reason, o.Member.Repeatable = Pending, u.Doubt != "", u.Doubt, u.Repeatable
	}
}

func release(p *Payment, o *Operation, u SubmissionUpdate, now int64) {
	o.State, o.Since, o.Deliveries, o.Overdue, o.Reason = Unsent, now, nil, false, ""
	o.Parked, o.ParkedAt, o.RetryAt, o.Member = true, cmp.Or(o.ParkedAt, now), 0, Membership{}
	for _, attempt := range p.Operations {
		if u.Renew && isPayout(attempt) && attempt.ParkedAt != 0 {
			attempt.ParkedAt = now
		}
	}
	if u.StoppedBy != "" {
		withdraw(p, o, Result{Step: StepFlow, Outcome: Outcome{Code: CodeCancelled, Reason: CancelledBy(u.StoppedBy)}}, now)
	}
}

// distrustRejection puts a member in doubt if its rejection would lead to a further attempt, which a restore may have lost.
func distrustRejection(p *Payment, o *Operation, notice *Result, now int64) (distrusted bool) {
	if notice == nil || notice.Finding != FoundRejected {
		return false
	}
	if o.Member.Debit.isInDoubt() { // A repeat of the rejection does not bring the money back.
		return true
	}
	if !o.Member.Restored {
		return false
	}
	if !notice.Halted && AfterRejection(p, o) == nil {
		return false
	}
	if p.Terms.Rules >= ThirdRules && o.Member.Distrusted == nil {
		o.Member.Distrusted = notice
		if o.done() && o.ByOperator { // The operator has decided without knowing of the rejection.
			if p.withstands(o, now) {
				return true
			}
			o.State, o.Since, o.Deliveries = Pending, now, nil
			o.Unverified, o.Decision, o.ByOperator = false, nil, false
		}
	}
	if o.Unresolved() {
		o.Overdue, o.Reason = true, "it was rejected, and a further attempt may have been made before the hub was restored from a backup"
	}
	return true
}
