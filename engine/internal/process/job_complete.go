package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// jobComplete ends a job; its element instance goes on with the job's variables. A job that its
// worker had lost by time-out may still be completed while nobody else has done it.
func jobComplete(s *step.Step, command *record.Record) {
	job := openJob(s, command, "complete")
	if job == nil {
		return
	}
	v := command.Value.(*record.Job)
	if job.Kind == record.JobKindTaskListener {
		if reason := checkListenerResult(s, job, v); reason != "" {
			s.Reject(command, record.InvalidArgument, "%s", reason)
			return
		}
	}
	e := s.View.ElementInstance(job.ElementInstanceKey)
	if job.Kind == record.JobKindAdHocSubProcess && v.Result != nil {
		if kind, reason := checkAdHocResult(s, job, &v.Result.AdHoc); reason != "" {
			s.Reject(command, kind, "%s", reason)
			return
		}
	}
	completed := element.JobValue(s.View, job)
	variables, ok := takeReport(s, command, completed)
	if !ok {
		return
	}
	completed.Variables = v.Variables
	s.Emit(job.Key, record.JobCompleted, completed)
	switch job.Kind {
	case record.JobKindExecutionListener:
		element.CompleteExecutionListener(s, e, variables)
	case record.JobKindTaskListener:
		element.CompleteTaskListener(s, e, v.Result)
	case record.JobKindAdHocSubProcess:
		element.CompleteAdHocJob(s, e, variables, v.Result)
	default:
		element.CompleteJob(s, e, completed.Type, variables)
	}
	s.Respond(job.Key, record.JobCompleted, completed)
}

// openJob finds the job that a worker is done with; if there is none, or it waits for an
// incident to be resolved, the command is refused and nil returned. what names the command.
// A job whose instance an event has ended already is none, although it is there until the
// termination, which may have been put off, gets to it: else both would go on from there.
func openJob(s *step.Step, command *record.Record, what string) *state.Job {
	job := commandedJob(s, command)
	if job == nil || !element.AwaitsJob(s, job) {
		s.Reject(command, record.NotFound, "Expected to %s job with key '%d', but no such job was found", what, command.Key)
		keepLateReport(s, command)
		return nil
	}
	isOpen := job.State == state.JobActivatable || job.State == state.JobActivated
	if !isOpen && !completesAwaitingJob(s, command, job) {
		s.Reject(command, record.InvalidState, "Expected to %s job with key '%d', but it is in state '%s'", what, command.Key, jobStateNames[job.State])
		keepLateReport(s, command)
		return nil
	}
	return job
}

var jobStateNames = [...]string{
	state.JobActivatable: "ACTIVATABLE", state.JobActivated: "ACTIVATED", state.JobFailed: "FAILED", state.JobErrorThrown: "ERROR_THROWN",
}
