package executor

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// Submissions gather the payouts of the rails that take them in sets. Each method must be idempotent.
type Submissions interface {
	// Join offers a waiting payout to the next submission of its rail, and returns that one's id.
	Join(ctx context.Context, p *payment.Payment, o *payment.Operation) (string, error)
	// Suspect adds a payout that may have been sent before a restore to a submission which is never sent, and returns its id.
	Suspect(ctx context.Context, p *payment.Payment, o *payment.Operation) (string, error)
	// Follows reports whether a submission still looks after its members.
	Follows(ctx context.Context, at payment.Place, id string) (bool, error)
}

// A submission signals its members, so these polls only cover a lost signal. A payout with other rails also looks for a pause.
const (
	memberPause    = 6 * time.Hour
	gatheringPause = time.Hour
	fallbackPause  = 5 * time.Minute
)

// goesInBulk reports whether the payout of a payment goes to a rail in a submission. One that may have joined a submission keeps that
// way, although the rail has since begun to take single payouts.
func goesInBulk(p *payment.Payment, railID string, can rail.Capabilities) bool {
	if can.Submissions == nil {
		return false
	}
	if !can.Submissions.SinglePayouts || p.Terms.BatchID != "" || p.Lookups.Submitter == railID {
		return true
	}
	return slices.ContainsFunc(p.Operations, func(o *payment.Operation) bool {
		return o.Rail == railID && o.Member != payment.Membership{}
	})
}

// submissionRules returns nil unless an operation is a payout on a rail that takes submissions. known is false if the rail has not said.
func submissionRules(ctx context.Context, g gated, o *payment.Operation) (rules *rail.SubmissionRules, known bool) {
	if o.Kind != payment.Payout {
		return nil, true
	}
	can := g.traits(ctx)
	return can.Submissions, can.Operations != nil
}

// gather keeps a waiting payout in the next submission of its rail. The checks that precede a request have passed.
func (u unsent) gather(ctx context.Context) *payment.Result {
	o := u.o
	if u.Submissions == nil || !u.payment.Terms.Ruleset().SlowRails {
		return u.waitForPlace(ctx, gate.Wait{Reason: needsFormat})
	}
	if payment.BelongsOnAnotherRail(u.payment, o) {
		return u.waitForPlace(ctx, gate.Wait{Reason: "the rail has rejected an earlier attempt"})
	}
	if u.at.gate.Down() {
		return u.waitForPlace(ctx, gate.Wait{Reason: "the rail is down"})
	}
	if err := u.at.checkMove(ctx); err != nil {
		return u.waitForPlace(ctx, gate.Wait{Reason: err.Error()})
	}
	if news, passed := u.checkRulesOfMember(ctx); !passed {
		return news
	}
	rechecks := o.Member.Gathering == "" && payment.NeedsRecheck(u.payment, o, u.Now)
	if rechecks {
		if news, passed := u.recheck(ctx); !passed {
			return news
		}
	}
	id, err := u.Submissions.Join(ctx, u.payment, o)
	if err != nil {
		u.warn("a payout cannot join a submission yet", "error", err)
		return u.keepWaiting(ctx, gate.Wait{Reason: "it cannot join a submission yet", Queued: true})
	}
	if id == o.Member.Gathering {
		return nil
	}
	return &payment.Result{Reference: o.Reference, Finding: payment.FoundJoined, Submission: id, Rechecked: rechecks}
}

// takeLateOutcome resolves a waiting payout by its notice. After a mismatch, the journal then puts it in doubt.
func (u unsent) takeLateOutcome(answer rail.Result) *payment.Result {
	if answer.State == rail.Rejected {
		return result(u.o, payment.FoundWithdrawn, answer)
	}
	return result(u.o, payment.FoundDone, answer)
}

const needsFormat = "the rail takes submissions, which need a payment that began on data format 5"

// submissionPause is the time until the next delivery for a payout that gathers or is a member.
func submissionPause(ctx context.Context, d *delivery, o *payment.Operation) time.Duration {
	if payment.IsMember(o) {
		return memberPause
	}
	pause := gatheringPause
	if len(payment.Fallbacks(d.payment, o)) > 0 {
		pause = fallbackPause
	}
	expiresAt := unsent{d, d.placeOf(o), o}.expiresAt(ctx, true)
	return time.Duration(max(min(pause.Milliseconds(), expiresAt-d.Now), 0)) * time.Millisecond
}

// followMember takes what the journal has learned about a member. It never calls the rail.
func followMember(ctx context.Context, d *delivery, o *payment.Operation) *payment.Result {
	if answer, proved := noticed(o); proved {
		return d.judge(o, answer, rail.Capabilities{})
	}
	if o.Decision != nil {
		return new(payment.DecisionResult(o))
	}
	if d.Submissions == nil || payment.Decidable(d.payment, o) {
		return nil
	}
	if follows, err := d.Submissions.Follows(ctx, d.payment.PlaceOf(o), o.Member.Submission); follows || err != nil {
		return nil
	}
	return result(o, payment.FoundOverdue, rail.Result{Reason: "the hub no longer follows its submission " + o.Member.Submission})
}

// memberOutcome stands for the query of a resolved member without a notice.
func memberOutcome(o *payment.Operation) rail.Result {
	if isConfirmed(o) {
		return rail.Result{State: rail.Done}
	}
	return rail.Result{Reason: "no response to its submission has named it"}
}

// auditMember audits a payout that may have gone out in a submission. handled is false for any other operation.
func auditMember(ctx context.Context, d *delivery, o *payment.Operation) (found *payment.Result, obstacle string, handled bool) {
	if _, proved := noticed(o); proved && !payment.IsMember(o) || d.Submissions == nil {
		return nil, "", false
	}
	rules, known := submissionRules(ctx, d.placeOf(o), o)
	switch answer, proved := noticed(o); {
	case proved:
		return d.judge(o, answer, rail.Capabilities{}), "", true
	case !known:
		return nil, "the capabilities of " + d.payment.PlaceOf(o).String() + " cannot be read", true
	case rules == nil && o.Member == payment.Membership{}:
		return nil, "", false
	case o.State == "": // see suspectNextAttempt
		return nil, "", true
	case o.Waiting(), o.Member.Distrusted != nil: // An operator has released it during the audit, or decides it by itself.
		return nil, "", true
	case payment.IsMember(o):
		follows, err := d.Submissions.Follows(ctx, d.payment.PlaceOf(o), o.Member.Submission)
		if err != nil {
			return nil, "its submission cannot be read", true
		}
		if follows || o.Decision != nil {
			return nil, "", true
		}
	}
	found, obstacle = suspect(ctx, d, o)
	return found, obstacle, true
}

// suspectNextAttempt covers a payout that the journal lacks, and that may have been admitted and submitted before a restore. It comes
// last in an audit, because any other finding, such as the release of the hold, may rule it out.
func suspectNextAttempt(ctx context.Context, d *delivery) (found *payment.Result, obstacle string) {
	p := d.payment
	var last *payment.Operation
	for _, o := range p.Operations {
		if o.Kind == payment.Payout {
			last = o
		}
	}
	switch {
	case d.Submissions == nil, p.AwaitsPlace(), p.Undecided() != nil:
		return nil, ""
	case last != nil && !last.Unresolved() && !payment.MayPayAgain(p, last):
		return nil, ""
	}
	for _, o := range p.Candidates() {
		if rules, _ := submissionRules(ctx, d.placeOf(o), o); rules != nil && o.State == "" {
			return suspect(ctx, d, o)
		}
	}
	return nil, ""
}

func suspect(ctx context.Context, d *delivery, o *payment.Operation) (found *payment.Result, obstacle string) {
	id, err := d.Submissions.Suspect(ctx, d.payment, o)
	if err != nil {
		return nil, "it cannot be listed for an operator: " + shorten(err.Error())
	}
	reason := "the hub was restored from a backup, and may have submitted it. Decide the submission " + id
	found = result(o, payment.FoundSuspect, rail.Result{Reason: reason})
	found.Submission = id
	return found, ""
}

// hasOpenMember reports whether a submission has yet to give the outcome of a payout.
func hasOpenMember(p *payment.Payment) bool {
	return slices.ContainsFunc(p.Operations, func(o *payment.Operation) bool { return payment.IsMember(o) && o.Unresolved() })
}

// PaidMember returns a rejected attempt that its submission has since reported as paid; nil if there is none.
func PaidMember(p *payment.Payment) *payment.Operation {
	for _, o := range p.Operations {
		if payment.IsMember(o) && o.State == payment.Rejected && o.Notice != nil && o.Notice.Finding == payment.FoundDone {
			return o
		}
	}
	return nil
}
