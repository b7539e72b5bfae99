package executor

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

const (
	// grace is how long after its deadline a request may still be on its way.
	grace = 5 * time.Second
	// verifyFor is how long a place that does not respond is queried about an operation that is resolved.
	verifyFor = 30 * 24 * time.Hour
	// maxQueryLag is how long a place may deny an operation that it has executed, before it counts as having forgotten it.
	maxQueryLag = time.Hour
)

// runOperations works on the operations that this delivery has claimed, and on those that wait for their place.
func (d *delivery) runOperations(ctx context.Context, planned []*payment.Operation) (Verdict, error) {
	claimed := slices.DeleteFunc(slices.Clone(planned), func(o *payment.Operation) bool { return !o.ClaimedBy(d.Step) && !o.Waiting() })
	news := make([]*payment.Result, len(claimed))
	each(len(claimed), func(i int) { news[i] = d.work(ctx, claimed[i]) })
	var report payment.Report
	for _, result := range news {
		if result != nil {
			offerResend(d, result)
			blameFloat(d, result)
			steer(ctx, d, result)
			noteShortage(d, *result)
			report.Results = append(report.Results, *result)
		}
	}
	if err := d.assume(report); err != nil {
		return Verdict{}, err
	}
	if err := d.divertRejected(&report); err != nil {
		return Verdict{}, err
	}
	if err := d.oweRejected(ctx, &report); err != nil {
		return Verdict{}, err
	}
	if err := d.keepSpent(&report); err != nil {
		return Verdict{}, err
	}
	if err := d.claimReceipt(ctx); err != nil {
		return d.wait(&report, time.Second, waitsForClaim+err.Error()), nil
	}
	next := d.payment.Plan(d.step)
	if next.Empty() || next.Rejection != nil {
		return d.end(report, next.Rejection), nil
	}
	if len(claimed) < len(planned) || len(next.Operations) == 0 || len(report.Suspense)+len(report.Receivables) > 0 || report.Stands {
		return d.again(report), nil
	}
	if slices.ContainsFunc(report.Results, func(r payment.Result) bool { return r.Finding == payment.FoundResumed }) {
		return d.again(report), nil
	}
	// The backoff of an old rejection is long, and the next attempt must not wait for that before its first query.
	isUnqueried := func(o *payment.Operation) bool {
		return o.Unverified && o.State == payment.Rejected && !slices.Contains(planned, o)
	}
	if len(report.Results) > 0 && slices.ContainsFunc(next.Operations, isUnqueried) {
		return d.again(report), nil
	}
	pause, waitsFor := d.backoff(ctx, next.Operations)
	if len(report.Results) == 0 {
		return d.wait(nil, pause, waitsFor), nil
	}
	return d.wait(&report, pause, waitsFor), nil
}

// divertRejected sends the credits that were just rejected, and that the payment cannot do without, to suspense accounts.
func (d *delivery) divertRejected(report *payment.Report) error {
	for _, result := range report.Results {
		o := d.payment.Operation(result.Reference)
		if o.Kind != payment.Post || o.State != payment.Rejected {
			continue
		}
		l := d.payment.Leg(o.Leg)
		account := d.suspenseAccount(l)
		if account == "" || account == l.Account || !d.payment.MayGoToSuspense(l) {
			continue
		}
		if report.Suspense == nil {
			report.Suspense = map[string]string{}
		}
		report.Suspense[l.ID] = account
	}
	return d.assume(payment.Report{Suspense: report.Suspense})
}

// backoff returns the shortest pause that one of the operations needs, and what the job then waits for.
func (d *delivery) backoff(ctx context.Context, operations []*payment.Operation) (shortest time.Duration, waitsFor string) {
	for i, o := range operations {
		pause := d.payment.Backoff(o, d.Now)
		_, hasDelay := d.delays.of(o.Reference)
		switch {
		case payment.IsMember(o) && o.Unresolved(), o.Waiting() && o.Member.Gathering != "" && !hasDelay:
			pause = submissionPause(ctx, d, o)
		case o.State == payment.Pending:
			pause = pendingPause(ctx, d, o)
		case isThrottledPrompt(d, o) && !isStalePrompt(d, o):
			pause = pollPause(d, o.Since, promptExpiry(d, o))
		}
		reason := "waiting for " + o.Reference + " at " + d.payment.PlaceOf(o).String()
		if held, isHeld := d.delays.of(o.Reference); isHeld && (held.Queued || o.Waiting()) {
			pause, reason = held.For, reason+": "+held.Reason
		}
		if i == 0 || pause < shortest {
			shortest, waitsFor = pause, reason
		}
	}
	return shortest, waitsFor
}

// work sends or queries one operation. It returns nil if there is no news.
func (d *delivery) work(ctx context.Context, o *payment.Operation) *payment.Result {
	at := d.placeOf(o)
	switch {
	case o == d.payment.Contradiction():
		return awaitDecision(o, at.query(ctx, o))
	case o.Kind == payment.Collect && o.State == payment.Rejected && !d.payment.Terms.Ruleset().Claims:
		return verifyCollection(ctx, d, o, at.query(ctx, o))
	case !o.Unresolved():
		news := d.verify(o, at.query(ctx, o))
		if overturnsSuccess(o, news) && d.safeguards.Recovered(ctx, time.Time{}) != nil {
			return nil
		}
		if news != nil && news.Return != nil && d.safeguards.CheckDenied(ctx, d.payment, *news.Return) != nil {
			return nil
		}
		return news
	case payment.IsMember(o):
		return followMember(ctx, d, o)
	case o.Waiting():
		return unsent{d, at, o}.poll(ctx)
	case o.FirstSentBy(d.Step):
		return unsent{d, at, o}.send(ctx)
	}
	return d.pursue(ctx, at, o)
}

// pursue queries an operation that may have been sent, and sends it again where that cannot execute it twice.
func (d *delivery) pursue(ctx context.Context, at gated, o *payment.Operation) *payment.Result {
	cancelling := o.State == payment.Pending && payment.CancelsAtRail(d.payment)
	if cancelling {
		cancelAtRail(ctx, at, o)
	}
	answer := at.query(ctx, o)
	decidedDone := o.Decision != nil && o.Decision.Decision == contract.DecideDone
	if decidedDone && denies(answer, o) {
		return result(o, payment.FoundMissing, rail.Result{})
	}
	if held, _ := d.delays.of(o.Reference); at.atMostOnce() && !held.Queued {
		return pursueOnce(ctx, at, o, answer)
	}
	traits := at.traits(ctx)
	absent := answer.State == rail.None
	if o.Kind == payment.Payout && traits.Submissions != nil { // a lost one waits for a submission
		traits.Idempotent = false
	}
	d.queryFailed.Store(answer.State == rail.Unknown && !traits.NoQuery)
	switch {
	case o.Decision != nil || o.Disputed:
	case cancelling: // a provider may delete what it cancels, and a copy would be paid
	case o.Kind == payment.Collect && d.payment.Terms.Received != "": // it is only verified
	case absent && traits.Idempotent && isStalePrompt(d, o):
		if d.expired(promptExpiry(d, o)) { // so has the last copy of the request
			return expiry(d, o, "the provider has no trace of it")
		}
		return nil
	case absent && traits.Idempotent:
		answer = sendCopy(ctx, at, o)
	case absent && o.State == payment.Open && d.expired(o.SentAt): // a rail that forgets what it has accepted never gets it again
		return result(o, payment.FoundLost, rail.Result{})
	case dropsCopies(d, o, answer):
		again := sendCopy(ctx, at, o)
		if again.State == rail.Pending || again.State == rail.Done { // the failure of a copy says nothing about the first request
			answer = again
		}
	}
	if held, _ := d.delays.of(o.Reference); held.Queued { // the hub's own queue casts no doubt
		return nil
	}
	return d.judge(o, answer, traits)
}

// dropsCopies reports whether the place would recognize a copy of a request that it has never acknowledged.
func dropsCopies(d *delivery, o *payment.Operation, answer rail.Result) bool {
	if answer.State != rail.Unknown || o.State != payment.Open {
		return false
	}
	if o.Deliveries[0] <= d.payment.History.AuditedUntil { // a restore has lost the time of the first request
		return false
	}
	return payment.Age(o.SentAt, d.deadline(d.Now).UnixMilli()) < answer.ResendFor
}

// judge turns what a place has said about an unresolved operation into news.
func (d *delivery) judge(o *payment.Operation, answer rail.Result, traits rail.Capabilities) *payment.Result {
	expected := expectedBy(d, o, answer)
	age := payment.Age(max(o.Since, expected), d.Now)
	decidedWhilePending := o.Decision != nil && !o.Overdue
	newReceipt := answer.ProviderReference != "" && shorten(answer.ProviderReference) != o.ProviderReference
	newCause := !d.payment.PlaceOf(o).OnRail() && shorten(answer.Reason) != o.Reason // The first one may have been an outage.
	switch {
	case lacksReceipt(d, o, answer):
		return awaitReceipt(d, o, answer)
	case answer.State == rail.Done:
		return result(o, payment.FoundDone, answer)
	case answer.State == rail.Rejected:
		return result(o, payment.FoundRejected, answer)
	case answer.State == rail.Pending && age < traits.MaxPending && !decidedWhilePending:
		if o.State == payment.Pending && !o.Overdue && !isNewAction(o, answer.Action) && expected == o.ExpectedBy {
			return nil
		}
		return pendingResult(d, o, answer, traits)
	case o.Decision != nil:
		decided := payment.DecisionResult(o)
		return &decided
	case answer.State == rail.Mismatch && (!o.Overdue || newReceipt || newCause):
		return result(o, payment.FoundOverdue, answer)
	case o.Overdue && answer == cannotQuery && !o.Resendable: // a node that lacked the place has put it in doubt
		return result(o, payment.FoundOverdue, answer)
	case o.Overdue:
		return nil
	}
	limit := d.payment.Terms.Timeout()
	if o.State == payment.Pending && answer.State != rail.None { // a failed query does not cast doubt on what the place has accepted
		limit = traits.MaxPending
	}
	if answer.Busy && d.payment.PlaceOf(o).OnRail() { // The rail works, and gives the outcome once its rate limit allows.
		limit = traits.MaxPending
	}
	if age < limit {
		return nil
	}
	reasons := map[rail.State]string{rail.Pending: "it has been pending for too long", rail.None: "its place has no trace of it"}
	return result(o, payment.FoundOverdue, rail.Result{Reason: cmp.Or(reasons[answer.State], answer.Reason)})
}

// verify compares what a place says with the outcome of an operation that an operator decided, or that a callback came for.
func (d *delivery) verify(o *payment.Operation, answer rail.Result) *payment.Result {
	decidedDone := o.ByOperator && o.State == payment.Done && o.Kind != payment.Hold // a missing hold shows at its booking
	switch {
	case isConfirmed(o) && answer.State == rail.Rejected: // it says nothing of an amount that came back, so it becomes an open item
		return result(o, payment.FoundDone, rail.Result{Return: &rail.Return{Reason: "the rail now calls it rejected: " + answer.Reason}})
	case answer == paidTwice: // the reversal of a payout never reaches a rail, so no query can confirm or contradict the operator
		return result(o, payment.FoundUnchanged, rail.Result{})
	case answer == cannotQuery, answer == debitByHand:
		return result(o, payment.FoundUnchanged, rail.Result{})
	case answer.State == rail.Done:
		return result(o, payment.FoundDone, answer)
	case answer.State == rail.Rejected:
		return result(o, payment.FoundRejected, answer)
	case o.Decision != nil && !answer.Busy: // It revises the outcome.
		return new(payment.DecisionResult(o))
	case decidedDone && denies(answer, o):
		return result(o, payment.FoundMissing, rail.Result{})
	case isConfirmed(o) && answer.State == rail.None && payment.Age(o.Since, d.Now) < maxQueryLag:
	case answer.State == rail.None && d.expired(o.Since), payment.Age(o.Since, d.Now) > verifyFor:
		return result(o, payment.FoundUnchanged, rail.Result{})
	}
	return nil
}

// overturnsSuccess reports whether news may unwind a payment. That waits for the recovery after a restore, which may have lost a refund
// or a return of the same money.
func overturnsSuccess(o *payment.Operation, news *payment.Result) bool {
	if news == nil || o.State != payment.Done {
		return false
	}
	return news.Finding == payment.FoundRejected || news.Finding == payment.FoundMissing
}

// denies reports whether a place says that it never got an operation, and no operator has overruled that.
func denies(answer rail.Result, o *payment.Operation) bool {
	return answer.State == rail.None && answer.Reason != noStatusQuery && !o.Disputed
}

// deadline is that of a request which is first sent at a time.
func (d *delivery) deadline(sent int64) time.Time {
	return time.UnixMilli(sent).Add(d.payment.Terms.Timeout())
}

// expired reports whether no request of a delivery that began until a time can still arrive: a rail's has a deadline, and an account
// system's follows at most one query. It was so before this delivery's query began.
func (d *delivery) expired(sent int64) bool {
	longest := callTimeout
	for _, l := range d.payment.Legs {
		if system, known := d.systemAt(l.Place); known {
			longest = max(longest, amscall.Timeout(system))
		}
	}
	return payment.Age(sent, d.Now) > max(d.payment.Terms.Timeout(), 2*longest)+grace
}

func result(o *payment.Operation, finding payment.Finding, answer rail.Result) *payment.Result {
	r := &payment.Result{Reference: o.Reference, Finding: finding}
	r.ProviderReference, r.Reason = shorten(answer.ProviderReference), shorten(answer.Reason)
	if answer.NoReceipt {
		r.RequestID = r.ProviderReference
	}
	if answer.Return != nil {
		r.Return = new(ReturnOf(o, *answer.Return))
	}
	if finding == payment.FoundPending {
		r.Receipt, r.Action = shorten(answer.Receipt), ActionOf(answer.Action)
	}
	if finding == payment.FoundRejected || finding == payment.FoundParked || finding == payment.FoundWithdrawn {
		r.Halted, r.Scope, r.Busy = answer.Halted, string(answer.Scope), answer.Busy
		r.Code = contract.Code(shorten(cmp.Or(string(answer.Code), string(contract.CodeOther))))
	}
	if finding == payment.FoundDone && answer.Charge.IsPositive() {
		r.Charge = answer.Charge
	}
	return r
}

// shorten bounds a text from outside, because every later job carries it.
func shorten(text string) string {
	const limit = 256
	if runes := []rune(text); len(runes) > limit {
		return string(runes[:limit-1]) + "…"
	}
	return text
}

// each calls do for 0 to n-1 in parallel.
func each(n int, do func(i int)) {
	var others sync.WaitGroup
	for i := 1; i < n; i++ {
		others.Go(func() { do(i) })
	}
	if n > 0 {
		do(0)
	}
	others.Wait()
}
