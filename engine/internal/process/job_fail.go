package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// noRetriesMessage is the incident's message when a worker fails without one.
const noRetriesMessage = "No more retries left."

// jobFail gives a job back: with retries left it is offered again, at once or after its
// back-off; without, an incident waits for somebody. Variables the worker leaves are local.
func jobFail(s *step.Step, command *record.Record) {
	job := openJob(s, command, "fail")
	if job == nil {
		return
	}
	v := command.Value.(*record.Job)
	e := s.View.ElementInstance(job.ElementInstanceKey)
	failed := element.JobValue(s.View, job)
	variables, ok := takeReport(s, command, failed)
	if !ok {
		return
	}
	failed.Retries, failed.ErrorMessage, failed.RetryBackoff, failed.Variables = v.Retries, v.ErrorMessage, v.RetryBackoff, v.Variables
	if signalled(s, job.Key, failed) {
		failed.RetryBackoff = 0
	}
	if v.Retries > 0 && failed.RetryBackoff > 0 {
		failed.RecurringTime = s.After(v.RetryBackoff)
	}
	s.Emit(job.Key, record.JobFailed, failed)
	element.FailJob(s, e, variables)
	if v.Retries <= 0 {
		message := v.ErrorMessage
		if message == "" {
			message = noRetriesMessage
		}
		kind := record.ErrorTypeJobNoRetries
		switch {
		case v.ErrorCode == record.ErrorTypeMessageSizeExceeded: // by the gateway; workers cannot set it
			kind = record.ErrorTypeMessageSizeExceeded
		case job.Kind == record.JobKindExecutionListener:
			kind = record.ErrorTypeExecutionListenerNoRetries
		case job.Kind == record.JobKindTaskListener:
			kind = record.ErrorTypeTaskListenerNoRetries
		case job.Kind == record.JobKindAdHocSubProcess:
			kind = record.ErrorTypeAdHocSubProcessNoRetries
		}
		element.RaiseJobIncident(s, job.Key, e, &element.Failure{Type: kind, Message: message})
	}
	s.Respond(job.Key, record.JobFailed, failed)
	if v.Retries > 0 && failed.RetryBackoff <= 0 {
		offer(s, job.Key)
	}
}

// offer has a job that waits for a worker given to a stream, if one takes it.
func offer(s *step.Step, job int64) {
	if j := s.View.Job(job); j != nil && j.State == state.JobActivatable {
		element.PushJob(s, job)
	}
}
