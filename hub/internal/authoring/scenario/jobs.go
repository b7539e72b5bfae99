package scenario

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
)

// work is an open job, or a user task if it has no job type.
type work struct {
	key              int64
	jobType, element string
	offered          bool            // to its mock or built-in worker
	activated        bool            // so request is known
	request          json.RawMessage // the variable of that name
	headers          map[string]string
	process          string
	origin           record.JobOrigin
}

// lease outlasts every case, so that no job is delivered twice.
const lease = 100 * 365 * 24 * time.Hour

func (w *work) builtIn() bool {
	return serves(w.jobType) || w.jobType == contract.JobHooksRun || w.jobType == contract.JobHooksNotify
}

// mocked returns the next response of a mock. After the last one a built-in worker takes over; without one the last repeats.
func (r *run) mocked(name string, builtIn bool) (response, bool) {
	list := r.Setup.Mocks[name]
	if len(list) == 0 {
		return response{}, false
	}
	r.used[name]++
	return list[min(r.used[name], len(list))-1], !builtIn || r.used[name] <= len(list)
}

// offer gives new work to its mock or built-in worker. Other work waits for a step.
func (r *run) offer(ctx context.Context, w *work) error {
	w.offered = true
	if w.jobType == contract.JobPaymentStart {
		return r.serveStart(ctx, w)
	}
	for _, name := range []string{w.element, w.jobType} {
		if mock, ok := r.mocked(name, w.builtIn()); ok {
			return r.respond(ctx, w, mock)
		}
	}
	if w.builtIn() {
		return r.respond(ctx, w, response{Fault: faultNone})
	}
	return nil
}

// activate activates the open jobs of w's type.
func (r *run) activate(w *work) error {
	if w.activated {
		return nil
	}
	response, err := r.engine.send(-1, record.JobBatchActivate, &record.JobBatch{
		Type: w.jobType, Worker: "scenario", Timeout: lease.Milliseconds(), MaxJobsToActivate: int32(len(r.open)),
		TenantIDs: []string{record.DefaultTenant}, FetchVariables: []string{contract.VarRequest, record.OriginVariable},
	})
	if err != nil {
		return err
	}
	batch := response.(*record.JobBatch)
	for _, open := range r.open {
		if at := slices.Index(batch.JobKeys, open.key); at >= 0 {
			request, _ := batch.Jobs[at].Variables.Get(contract.VarRequest)
			open.activated, open.request = true, request.Value
			if open.origin, err = originOf(&batch.Jobs[at]); err != nil {
				return err
			}
			if err := json.Unmarshal(batch.Jobs[at].CustomHeaders.AppendJSON(nil), &open.headers); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *run) respond(ctx context.Context, w *work, with response) error {
	switch {
	case with.Fault == faultTimeout:
		return nil
	case w.jobType == "" && with.Complete == nil:
		return fmt.Errorf("the user task %s can only be completed, or left open with fault: timeout", w.element)
	case w.jobType == "":
		variables, err := document(with.Complete)
		if err == nil {
			_, err = r.engine.send(w.key, record.UserTaskComplete, &record.UserTask{Variables: variables, TenantID: record.DefaultTenant})
		}
		return err
	case with.Fault == faultUnreachable || with.Fault == faultPending || with.Fault == faultUnconfirmed:
		return fmt.Errorf("the fault %s applies to operations only, such as payee.payout, and %s is a job", with.Fault, w.element)
	case (with.Reject != "" || with.Fault != "") && !serves(w.jobType) && (with.Fault != faultNone || !w.builtIn()):
		return fmt.Errorf("reject and every fault but timeout apply to operations and ams.* jobs only, and %s is of type %s",
			w.element, w.jobType)
	}
	if err := r.activate(w); err != nil {
		return err
	}
	if with.Reject != "" || with.Fault != "" {
		result, err := r.result(ctx, w, with)
		if with.Complete = (object{contract.VarResult: result}); err != nil {
			with.Fail = err.Error()
		}
	}
	if with.Complete != nil && mapsResult(w.headers) {
		r.notes = append(r.notes, "note: complete bypasses the result mapping of "+w.element+"; write response to apply it")
	}
	if with.Response != nil {
		variables, err := mapResult(w.headers, with.Response, r.engine.now)
		with.Complete = variables
		if err != nil {
			with.Fail = err.Error()
		}
	}
	intent, job, err := record.JobComplete, &record.Job{TenantID: record.DefaultTenant}, error(nil)
	switch {
	case with.Fail != "":
		intent, job.ErrorMessage = record.JobFail, with.Fail
	case with.Error != "":
		intent, job.ErrorCode = record.JobThrowError, with.Error
	default:
		job.Variables, err = document(with.Complete)
	}
	if err == nil {
		_, err = r.engine.send(w.key, intent, job)
	}
	return err
}

// evaluate evaluates the decision of a hook, unless it has a mock.
func (r *run) evaluate(_ context.Context, decision string, variables []byte) (output []byte, failure string, err error) {
	mock, ok := r.mocked(decision, false)
	if !ok {
		return r.engine.evaluate(decision, variables)
	}
	if mock.Response != nil {
		return nil, "", fmt.Errorf("the mock of the decision %s must use complete or fail, not response", decision)
	}
	output, err = json.Marshal(mock.Complete)
	return output, mock.Fail, err
}

// result is that of a built-in worker, after a fault.
func (r *run) result(ctx context.Context, w *work, with response) (any, error) {
	unknown := contract.Result{Outcome: contract.Unknown, Reason: "the account system did not respond"}
	switch {
	case with.Reject != "":
		return rejection(with.Reject), nil
	case with.Fault == faultLostRequest:
		return unknown, nil
	case with.Fault == faultLostResponse:
		_, err := r.books.do(ctx, w.jobType, w.request)
		return unknown, err
	case w.jobType == contract.JobHooksRun:
		var request contract.HookRequest
		if err := json.Unmarshal(w.request, &request); err != nil {
			return nil, err
		}
		return hooks.Run(ctx, r.evaluate, request)
	case w.jobType == contract.JobHooksNotify:
		var n contract.Notification
		if err := json.Unmarshal(w.request, &n); err != nil {
			return nil, err
		}
		return hooks.Notify(ctx, r.engine, time.UnixMilli(r.engine.now), n)
	}
	return r.books.do(ctx, w.jobType, w.request)
}
