package mojaloop

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/retry"
)

// notice is a kind of memo about a transfer. The value of one is the rejection that its error gives, if it has any.
type notice string

const (
	noticeCommitted notice = "committed"
	noticeAborted   notice = "aborted"
	// noticeUnproved is a COMMITTED whose fulfilment does not fit the condition.
	noticeUnproved notice = "unproved"
	// noticeError is the first error that may be about one request alone.
	noticeError notice = "error"
	// noticeAbsent is the latest response that the switch has no such transfer.
	noticeAbsent notice = "absent"
)

func (n notice) memo(transferID string) string { return "transfer " + transferID + " " + string(n) }

// transfer is an operation whose outcome the switch decides. peer is the other institution.
type transfer struct {
	*Rail
	op         rail.Operation
	id, peer   string
	expiration time.Time
}

// absentFrom is the time from which no request can still create the transfer.
func (t transfer) absentFrom() time.Time {
	return t.expiration.Add(orDefault(t.Times.Grace, DefaultGrace*time.Second))
}

// outcome returns what the switch's notices prove.
func (t transfer) outcome(memos memoReader) (result rail.Result, known bool) {
	if _, committed := memos.Get(noticeCommitted.memo(t.id), nil); committed {
		return rail.Result{State: rail.Done, ProviderReference: t.id}, true
	}
	if _, unproved := memos.Get(noticeUnproved.memo(t.id), nil); unproved {
		return result, false
	}
	var why, cause contract.SchemeResult
	failedAt, explained := memos.Get(noticeError.memo(t.id), &cause)
	if cause.SchemeCode == fspiop.CodeValidation && !failedAt.Before(t.expiration) {
		// Mojaloop's switch sends this generic code for a transfer or a fulfilment that it processes after the expiry.
		cause.Code, cause.Reason = contract.CodeTimeout, "the transfer expired before the switch had processed it"
	}
	if _, aborted := memos.Get(noticeAborted.memo(t.id), &why); aborted {
		if explained && (why.SchemeCode == "" || why.SchemeCode == fspiop.CodeTransferExpired) { // the earlier error says more
			why = cause
		}
		return abortedBy(t.op, t.id, why), true
	}
	if at, absent := memos.Get(noticeAbsent.memo(t.id), nil); !absent || at.Before(t.absentFrom()) {
		return result, false
	}
	if stage := t.op.Payment.Stage; stage == rail.StageVerifying || stage == rail.StageDeciding {
		return rail.Result{State: rail.None}, true
	}
	if explained {
		return abortedBy(t.op, t.id, cause), true
	}
	return rail.Result{State: rail.Rejected, Code: contract.CodeTimeout, Reason: "the transfer never reached the switch"}, true
}

// abortedBy is the result of a transfer that the switch has aborted. why may be empty. The net debit cap is the tenant's float.
func abortedBy(op rail.Operation, id string, why contract.SchemeResult) rail.Result {
	aborted := rail.Result{
		State: rail.Rejected, Code: cmp.Or(why.Code, contract.CodeOther), Reason: cmp.Or(why.Reason, "the scheme aborted the transfer"),
		ProviderReference: id,
	}
	if op.Kind == rail.Payout && why.Code == contract.CodeDebitCapReached {
		aborted.Halted, aborted.Scope = true, rail.ScopeAmount
	}
	return aborted
}

// query sends GET /transfers. The response comes as a notice, which wakes the job.
func (t transfer) query(ctx context.Context) rail.Result {
	p := t.op.Payment
	what := accepted
	var err error
	// The switch would repeat that it has no such transfer, and each such response is an entry of the journal.
	if _, absent := p.Memos.Get(noticeAbsent.memo(t.id), nil); !absent || !p.Now.Before(t.absentFrom()) {
		what, err = t.send(ctx, message{
			method: http.MethodGet, resource: fspiop.Transfers, path: "/" + url.PathEscape(t.id), version: t.Version, destination: t.peer,
		})
	}
	if what == accepted && p.Stage == rail.StageDeciding {
		if result, known := t.awaitOutcome(ctx); known {
			return result
		}
	}
	_, unproved := p.Memos.Get(noticeUnproved.memo(t.id), nil)
	switch {
	case unproved:
		return rail.Result{State: rail.Mismatch, Reason: "the scheme reports COMMITTED with a fulfilment that does not fit the condition"}
	case p.Stage != rail.StageVerifying && p.Now.After(t.absentFrom().Add(t.pollEvery()*3/2)):
		const silence = "the transfer has expired, and the switch does not report its outcome"
		return rail.Result{State: rail.Mismatch, Reason: reasonOfSilence(p.Memos, fspiop.Transfers, silence)}
	case what != accepted:
		return rail.Result{Reason: resultOf(what, err, "").Reason}
	case p.Stage == rail.StageAccepted:
		return rail.Result{State: rail.Pending, ProviderReference: t.id}
	}
	reason := reasonOfSilence(p.Memos, fspiop.Transfers, "the switch has not reported the outcome")
	return rail.Result{Scope: rail.ScopeOperation, Reason: reason}
}

// awaitOutcome gives the switch time to respond before an operator's decision takes effect.
func (t transfer) awaitOutcome(ctx context.Context) (rail.Result, bool) {
	for range (retry.Backoff{Min: 50 * time.Millisecond, StopAt: 2 * time.Second}).Polls(ctx) {
		if p, err := t.payments.Get(ctx, t.op.Payment.Journal); err == nil && p != nil {
			if result, known := t.outcome(p.Memos); known {
				return result, true
			}
		}
	}
	return rail.Result{}, false
}
