package executor

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// foundDifferent is an operation that ran for another amount than its leg has. No report has it.
const foundDifferent payment.Finding = "different"

// runAudit finds the operations that ran before a restore and that the backup lacks. It queries one candidate at a time, because each
// finding decides which operations can have followed.
func (d *delivery) runAudit(ctx context.Context) (Verdict, error) {
	p := d.payment
	var report payment.Report
	queried := map[string]bool{}
	for {
		candidates := p.Candidates()
		i := slices.IndexFunc(candidates, func(o *payment.Operation) bool { return !queried[o.Reference] })
		if i >= 0 && claimsFirst(d, candidates[i]) {
			if err := makeClaim(ctx, d); err != nil {
				return awaitClaim(d, err), nil
			}
			return d.again(report), nil
		}
		var found *payment.Result
		var obstacle string
		if i < 0 {
			found, obstacle = suspectNextAttempt(ctx, d)
		} else {
			queried[candidates[i].Reference] = true
			found, obstacle = d.audit(ctx, candidates[i])
		}
		if obstacle != "" && report.ConfirmedVersion != nil { // The legs are not confirmed until every finding is.
			report = payment.Report{}
		}
		switch {
		case obstacle != "":
			return d.awaitAudit(report, obstacle), nil
		case i < 0 && found == nil:
			return d.auditOtherPayees(ctx, report), nil
		case found == nil, i >= 0 && alreadyKnown(candidates[i], *found):
			continue
		}
		queried[found.Reference] = true
		if payment.NeedsRecordedLegs(p, *found) {
			if !payment.MayConfirmLegs(p, d.step) || d.safeguards.Recovered(ctx, time.Time{}) != nil {
				return awaitRecovery(d, payment.BlockedByOpenLegs), nil
			}
			report.ConfirmedVersion = new(p.Draft.Version) // The recovery has ended without a record of the legs.
		}
		if found.Finding == foundDifferent {
			reason := payment.BlockedByOtherAmounts + ". For " + found.Reference + ", " + found.Reason
			return d.block(payment.Report{}, payment.PollBackoff(max(p.Restore.At, p.History.AcceptedAt), d.Now), reason), nil
		}
		assumed := payment.Report{Results: []payment.Result{*found}, ConfirmedVersion: report.ConfirmedVersion, Blocked: p.Blocked}
		if err := d.assume(assumed); err != nil {
			return Verdict{}, err
		}
		report.Results = append(report.Results, *found)
	}
}

// expiryDuringAudit fails a payment that is newer than a restore once an ordinary one would have expired. Its lookup and its audit go on,
// because it may repeat a lost payment. The result is the zero value until then.
func expiryDuringAudit(ctx context.Context, d *delivery, plan payment.Plan) payment.Rejection {
	p := d.payment
	since := p.Draft.Since
	switch {
	case p.Restore == nil, !p.Terms.Ruleset().StopsAfterRestore, p.History.AcceptedAt <= p.Restore.At:
		return payment.Rejection{}
	case !plan.Lookup && !plan.Audit, len(p.Operations) > 0, payment.WasStopped(p):
		return payment.Rejection{}
	case plan.Audit:
		since = d.entry().At
	}
	isYoung := p.Terms.ExpiresAt == 0 && payment.Age(since, d.Now) < p.Terms.Timeout()
	if since == 0 || isYoung || d.Now < expiresAt(ctx, d, since, true) {
		return payment.Rejection{}
	}
	return payment.Rejection{Code: contract.CodeTimeout, Reason: "it has expired before its places responded", Step: payment.StepFlow}
}

// alreadyKnown reports whether the journal has a finding, so that an audit which is repeated for hours adds no entry.
func alreadyKnown(o *payment.Operation, found payment.Result) bool {
	if o.Overdue {
		return found.Finding == payment.FoundOverdue
	}
	return found.Finding == payment.FoundPending && o.State == payment.Pending
}

// endAudit lets the payment continue, unless it may have been stopped after the backup and no recovery has said so yet.
func endAudit(ctx context.Context, d *delivery, report payment.Report) Verdict {
	p := d.payment
	var err error
	// A refund that its rail has paid may have been rejected first, and so have made room for another.
	isRefund := p.Terms.Refund != nil && p.Terms.ReturnOf == "" && p.Terms.PayeeRail != ""
	if p.History.AcceptedAt <= p.Restore.At && (payment.MayBeginMovement(p) || isRefund) {
		err = d.safeguards.Recovered(ctx, time.UnixMilli(p.History.AcceptedAt))
	}
	if err == nil {
		err = recoverClaim(ctx, d)
	}
	if err == nil {
		report.Audited = true
		return d.again(report)
	}
	pause, reason := payment.PollBackoff(p.Restore.At, d.Now), cmp.Or(errors.Unwrap(err), err).Error()
	if len(report.Results) == 0 && p.Blocked == "" {
		return d.wait(nil, pause, reason)
	}
	return d.wait(&report, pause, reason)
}

// audit queries one candidate. It returns nil if that never ran, and an obstacle if the place has not said so with authority.
func (d *delivery) audit(ctx context.Context, o *payment.Operation) (found *payment.Result, obstacle string) {
	p, at := d.payment, d.placeOf(o)
	if o.Decision != nil || o == p.Contradiction() { // A finding of the audit would discard the operator's decision. Nothing is sent.
		return d.work(ctx, o), ""
	}
	if o.Kind == payment.Transfer && o.State == "" && !transfers(d, p.PlaceOf(o)) {
		return nil, ""
	}
	if at.creditOnly() {
		return auditCreditOnly(d, o)
	}
	if found, obstacle, handled := auditMember(ctx, d, o); handled {
		return found, obstacle
	}
	answer := at.query(ctx, o)
	if answer.Busy {
		return nil, "the query for " + o.Reference + " waits for " + p.PlaceOf(o).String()
	}
	switch answer.State {
	case rail.Done:
		return result(o, payment.FoundDone, answer), ""
	case rail.Rejected:
		return result(o, payment.FoundRejected, answer), ""
	case rail.Pending:
		return result(o, payment.FoundPending, answer), ""
	case rail.Mismatch:
		if o.State == "" && p.Restore.DifferenceAccepted {
			return result(o, payment.FoundDone, answer), ""
		}
		if o.State == "" {
			return result(o, foundDifferent, answer), ""
		}
	case rail.None:
		// A restore makes an unsent operation open. If the payment was stopped, it must become unsent again, or the settlement would send it.
		unwanted := (p.Flow.Ended || payment.Cancelled(p)) && o.State == payment.Open && p.MayVoid(o) && denies(answer, o)
		if unwanted && d.expired(p.Restore.At) {
			return result(o, payment.FoundLost, rail.Result{}), ""
		}
		if d.expired(p.Restore.At) || !unwanted && !p.PlaceOf(o).OnRail() && !at.atMostOnce() {
			return nil, ""
		}
		return nil, "a request for " + o.Reference + " may still be on its way"
	}
	if o.Kind == payment.Payout && at.traits(ctx).NeverNone && hasOpenMember(p) { // the rejection of that member will be in doubt
		return nil, ""
	}
	if o.Kind == payment.Payout && at.traits(ctx).NeverNone && d.expired(p.Restore.At) && !p.AwaitsPlace() {
		if o.State == "" && p.Undecided() != nil { // an earlier attempt is in doubt, and the operator looks for any payout
			return nil, ""
		}
		return result(o, payment.FoundOverdue, rail.Result{Reason: "the hub was restored from a backup, and may have sent it"}), ""
	}
	// Some providers can be queried only by their own reference. A collection that is repeated needs its payer's approval again, so a
	// payment that is newer than the restore need not wait for them.
	if o.Kind == payment.Collect && o.State == "" && p.History.AcceptedAt > p.Restore.At {
		return nil, ""
	}
	return nil, "the outcome of " + o.Reference + " at " + p.PlaceOf(o).String() + " is not known: " + shorten(answer.Reason)
}

// awaitAudit waits for a place, and puts the payment in doubt if that lasts.
func (d *delivery) awaitAudit(report payment.Report, obstacle string) Verdict {
	p := d.payment
	since := max(p.Restore.At, p.History.AcceptedAt)
	pause, reason := payment.PollBackoff(since, d.Now), "the hub was restored from a backup, and "+obstacle
	if d.expired(since) {
		// A cause that changes with each query must not grow the journal.
		if p.Blocked != "" && len(report.Results) == 0 {
			return d.wait(nil, pause, reason)
		}
		return d.block(report, pause, reason)
	}
	if len(report.Results) == 0 {
		return d.wait(nil, pause, reason)
	}
	return d.wait(&report, pause, reason)
}

// awaitRecovery waits for the signal of a recovery or of an operator, and puts the payment in doubt if that lasts.
func awaitRecovery(d *delivery, reason string) Verdict {
	since := max(d.payment.Restore.At, d.payment.History.AcceptedAt)
	pause := payment.PollBackoff(since, d.Now)
	if d.expired(since) {
		return d.block(payment.Report{}, pause, reason)
	}
	return d.wait(nil, pause, reason)
}
