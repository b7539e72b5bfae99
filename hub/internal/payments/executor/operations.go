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
)

// runOperations works on the operations that this delivery has claimed.
func (d *delivery) runOperations(ctx context.Context, planned []*payment.Operation) (Verdict, error) {
	claimed := slices.DeleteFunc(slices.Clone(planned), func(o *payment.Operation) bool { return !o.ClaimedBy(d.Step) })
	news := make([]*payment.Result, len(claimed))
	each(len(claimed), func(i int) { news[i] = d.work(ctx, claimed[i]) })
	var report payment.Report
	for _, result := range news {
		if result != nil {
			report.Results = append(report.Results, *result)
		}
	}
	if err := d.assume(report); err != nil {
		return Verdict{}, err
	}
	if err := d.divertRejected(&report); err != nil {
		return Verdict{}, err
	}
	next := d.payment.Plan(d.step)
	if next.Empty() || next.Rejection != nil {
		return d.end(report, next.Rejection), nil
	}
	if len(claimed) < len(planned) || len(next.Operations) == 0 || len(report.Suspense) > 0 {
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
		if o.State == payment.Pending {
			// A callback usually comes first, and one that is late has less and less chance to come.
			pause = min(max(d.placeOf(o).traits(ctx).PollEvery, payment.Age(o.Since, d.Now)/10), time.Hour)
		}
		if i == 0 || pause < shortest {
			shortest, waitsFor = pause, "waiting for "+o.Reference+" at "+d.payment.PlaceOf(o).String()
		}
	}
	return shortest, waitsFor
}

// work sends or queries one operation. It returns nil if there is no news.
func (d *delivery) work(ctx context.Context, o *payment.Operation) *payment.Result {
	at := d.placeOf(o)
	if !o.Unresolved() {
		return d.verify(o, at.query(ctx, o))
	}
	if o.FirstSentBy(d.Step) {
		return d.sendFirst(ctx, at, o)
	}
	answer := at.query(ctx, o)
	decidedDone := o.Decision != nil && o.Decision.Decision == contract.DecideDone
	if decidedDone && denies(answer, o) {
		return result(o, payment.FoundMissing, rail.Result{})
	}
	traits := at.traits(ctx)
	// A rail that forgets what it has accepted gets the request again only under an idempotency key.
	lost := answer.State == rail.None && (o.State == payment.Open || traits.Idempotent)
	mayResend := lost && o.Decision == nil && !o.Disputed
	if mayResend && traits.Idempotent {
		answer = at.send(ctx, o, d.deadline(d.Now))
	} else if mayResend && d.expired(o.SentAt) {
		return result(o, payment.FoundLost, rail.Result{})
	}
	return d.judge(o, answer, traits)
}

// sendFirst sends an operation that no other delivery can have sent.
func (d *delivery) sendFirst(ctx context.Context, at place, o *payment.Operation) *payment.Result {
	answer := at.send(ctx, o, d.deadline(o.SentAt))
	if answer.State == rail.NotSent && d.payment.MayVoid(o) {
		if d.mayPark(ctx, o, answer) {
			return result(o, payment.FoundParked, answer)
		}
		return result(o, payment.FoundNotSent, rail.Result{})
	}
	if answer.State == rail.Unknown { // most lost responses are cleared up here, without another delivery
		if queried := at.query(ctx, o); queried.State != rail.None {
			answer = queried
		}
	}
	return d.judge(o, answer, at.traits(ctx))
}

// judge turns what a place has said about an unresolved operation into news.
func (d *delivery) judge(o *payment.Operation, answer rail.Result, traits rail.Capabilities) *payment.Result {
	age := payment.Age(o.Since, d.Now)
	newReceipt := answer.ProviderReference != "" && shorten(answer.ProviderReference) != o.ProviderReference
	switch {
	case answer.State == rail.Done:
		return result(o, payment.FoundDone, answer)
	case answer.State == rail.Rejected:
		return result(o, payment.FoundRejected, answer)
	case answer.State == rail.Pending && age < traits.MaxPending:
		if o.State == payment.Pending && !o.Overdue {
			return nil
		}
		return result(o, payment.FoundPending, answer)
	case o.Decision != nil:
		decided := payment.DecisionResult(o)
		return &decided
	case answer.State == rail.Mismatch && (!o.Overdue || newReceipt):
		return result(o, payment.FoundOverdue, answer)
	case o.Overdue:
		return nil
	}
	limit := d.payment.Terms.Timeout()
	if o.State == payment.Pending && answer.State != rail.None { // a failed query does not cast doubt on what the place has accepted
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
	case answer == paidTwice: // the reversal of a payout never reaches a rail, so no query can confirm or contradict the operator
		return result(o, payment.FoundUnchanged, rail.Result{})
	case answer.State == rail.Done:
		return result(o, payment.FoundDone, answer)
	case answer.State == rail.Rejected:
		return result(o, payment.FoundRejected, answer)
	case decidedDone && denies(answer, o):
		return result(o, payment.FoundMissing, rail.Result{})
	case answer.State == rail.None && d.expired(o.Since), payment.Age(o.Since, d.Now) > verifyFor:
		return result(o, payment.FoundUnchanged, rail.Result{})
	}
	return nil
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
		if system, known := d.Systems(l.Tenant); known && !l.OnRail() {
			longest = max(longest, amscall.Timeout(system))
		}
	}
	return payment.Age(sent, d.Now) > max(d.payment.Terms.Timeout(), 2*longest)+grace
}

func result(o *payment.Operation, finding payment.Finding, answer rail.Result) *payment.Result {
	r := &payment.Result{Reference: o.Reference, Finding: finding}
	r.ProviderReference, r.Reason = shorten(answer.ProviderReference), shorten(answer.Reason)
	if finding == payment.FoundRejected || finding == payment.FoundParked {
		r.Halted = answer.Halted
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
