package scenario

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	rest "github.com/payhub/payhub/connectors/http"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/phee/amsmock"
)

// work is an open job, or a user task if it has no job type.
type work struct {
	key              int64
	jobType, element string
	process          string
	offered          bool        // to its mock or built-in worker
	job              *record.Job // nil until it is activated
	headers          map[string]string
}

// request returns the variable of that name.
func (w *work) request() json.RawMessage {
	request, _ := w.job.Variables.Get(contract.VarRequest)
	return request.Value
}

// lease outlasts every case, so that no job is delivered twice.
const lease = 100 * 365 * 24 * time.Hour

func (r *run) hasWorker(w *work) bool { return amsmock.Serves(w.jobType) || r.hub.serves(w.jobType) }

// mocked returns the next response of a mock. After the last one a built-in worker takes over; without one the last repeats.
func (r *run) mocked(name string, builtIn bool) (response, bool) {
	list := r.Setup.Mocks[name]
	if len(list) == 0 {
		return response{}, false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.used[name]++
	return list[min(r.used[name], len(list))-1], !builtIn || r.used[name] <= len(list)
}

// offer gives new work to its mock or built-in worker. Other work waits for a step.
func (r *run) offer(ctx context.Context, w *work) error {
	w.offered = true
	if w.jobType == contract.JobPaymentStart && len(r.Setup.Mocks[w.element])+len(r.Setup.Mocks[w.jobType]) > 0 {
		return fmt.Errorf("the task %s cannot have a mock: give its payment an outcome by the mock %sNAME", w.element, startedMock)
	}
	if w.jobType == contract.JobPaymentStart && r.settings == nil {
		return r.assumeStart(ctx, w)
	}
	switch forbidden, err := r.isForbidden(w); {
	case err != nil:
		return err
	case forbidden:
		return r.performAsConnector(ctx, w, response{})
	}
	for _, name := range []string{w.element, w.jobType} {
		if mock, ok := r.mocked(name, r.hasWorker(w)); ok {
			return r.respond(ctx, w, mock)
		}
	}
	if r.hasWorker(w) {
		return r.respond(ctx, w, response{Fault: faultNone})
	}
	return nil
}

// activate activates the open jobs of w's type.
func (r *run) activate(w *work) error {
	if w.job != nil {
		return nil
	}
	batch, err := r.lease(w.jobType, len(r.open))
	if err != nil {
		return err
	}
	for _, open := range r.open {
		if at := slices.Index(batch.JobKeys, open.key); at >= 0 {
			open.job = &batch.Jobs[at]
			if err := json.Unmarshal(open.job.CustomHeaders.AppendJSON(nil), &open.headers); err != nil {
				return err
			}
		}
	}
	if w.job == nil {
		return fmt.Errorf("the job of %s cannot be activated", w.element)
	}
	return nil
}

// restAttempts is the variable in which the connector remembers the earlier attempts of a job.
const restAttempts = "payhubAttempt"

// lease activates jobs with the variables that their worker reads.
func (r *run) lease(jobType string, most int) (*record.JobBatch, error) {
	variables := []string{contract.VarRequest, record.OriginVariable}
	if handler, served := r.hub.handlers[jobType]; served {
		variables = handler.Variables()
	} else if isREST(jobType) {
		variables = append(rest.Handlers(rest.Options{})[0].Variables(), record.LocalsVariable, restAttempts)
	}
	response, err := r.engine.send(-1, record.JobBatchActivate, &record.JobBatch{
		Type: jobType, Worker: "scenario", Timeout: lease.Milliseconds(), MaxJobsToActivate: int32(most),
		TenantIDs: []string{record.DefaultTenant}, FetchVariables: variables,
	})
	batch, _ := response.(*record.JobBatch)
	return batch, err
}

func (r *run) respond(ctx context.Context, w *work, with response) error {
	if !r.hasWorker(w) {
		r.screenings.noteMock(w, with)
	}
	switch {
	case with.Fault == faultTimeout:
		return nil
	case w.jobType == "" && with.Complete == nil:
		return fmt.Errorf("the user task %s can only be completed, or left open with fault: timeout", w.element)
	case w.jobType == "":
		return r.completeTask(w, with)
	case with.Sent != "" && !isREST(w.jobType):
		return fmt.Errorf("sent applies to REST tasks only, and %s is of type %s", w.element, w.jobType)
	case with.concernsUser():
		return fmt.Errorf("by and forbidden apply to native user tasks only, and %s is a job", w.element)
	case with.Fault == faultUnreachable || with.Fault == faultPending || with.Fault == faultUnconfirmed:
		return fmt.Errorf("the fault %s applies to operations only, such as payee.payout, and %s is a job", with.Fault, w.element)
	case (with.Reject != "" || with.Fault != "") && !amsmock.Serves(w.jobType) && (with.Fault != faultNone || !r.hasWorker(w)):
		return fmt.Errorf("reject and every fault but timeout apply to operations and ams.* jobs only, and %s is of type %s",
			w.element, w.jobType)
	}
	if err := r.activate(w); err != nil {
		return err
	}
	if with.Fault == faultNone && r.hub.serves(w.jobType) {
		return r.hub.perform(ctx, w.key, w.job)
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
		return r.performAsConnector(ctx, w, with)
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

// result is that of an account system's job, after a fault.
func (r *run) result(ctx context.Context, w *work, with response) (any, error) {
	unknown := contract.Result{Outcome: contract.Unknown, Reason: "the account system did not respond"}
	switch {
	case with.Reject != "":
		return amsmock.Rejection(with.Reject), nil
	case with.Fault == faultLostRequest:
		return unknown, nil
	case with.Fault == faultLostResponse:
		_, err := r.books.forJobs().Do(ctx, w.jobType, w.request())
		return unknown, err
	}
	return r.books.forJobs().Do(ctx, w.jobType, w.request())
}
