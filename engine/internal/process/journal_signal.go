package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// wake has a worker read a journal that got a signal: it ends the backoff of the step jobs, or starts the settlement process if no
// instance writes to the journal any more.
func wake(s *step.Step, j *step.Journal) {
	ended := s.View.ElementInstance(j.Owner()) == nil
	if ended && s.View.JournalHead(j.Owner()).Settlement == 0 {
		element.StartSettlement(s, j)
		return
	}
	for _, job := range j.WaitingJobs() {
		s.Emit(job.Key, record.JobRecurredAfterBackoff, element.JobValue(s.View, job))
		offer(s, job.Key)
	}
}

// signalled reports whether a step job's journal got a signal while the job was with its worker.
func signalled(s *step.Step, key int64, job *record.Job) bool {
	j := step.JournalOf(s, job.ProcessInstanceKey)
	return j != nil && j.IsStep(job.Type) && j.SignalledSince(key)
}

// takeReport journals the report of a step job's worker, and returns the command's other variables. If the report is invalid, it
// rejects the command and returns false.
func takeReport(s *step.Step, command *record.Record, job *record.Job) (record.Document, bool) {
	others, ok := element.TakeReport(s, command.Key, job, command.Value.(*record.Job).Variables)
	if !ok {
		s.Reject(command, record.InvalidArgument, "Expected variable '%s' to be an object that names a delivery of job %d, but it is not",
			record.ReportVariable, command.Key)
	}
	return others, ok
}

// keepLateReport journals the report in a command whose job is gone. What a worker has done must not be forgotten with its job.
func keepLateReport(s *step.Step, command *record.Record) {
	report, reported := command.Value.(*record.Job).Variables.Get(record.ReportVariable)
	if !reported {
		return
	}
	if !MayTouch(command.Value.(*record.Job).Type, step.ReportedJobType(s, report.Value)) {
		return
	}
	if j := step.ReportLate(s, command.Key, report.Value); j != nil {
		wake(s, j)
	}
}

// completesAwaitingJob reports whether a command completes a step job that spends its backoff waiting for a client. Completing the job
// itself is what orders a client's response and a boundary event: the second of them finds the job gone.
func completesAwaitingJob(s *step.Step, command *record.Record, job *state.Job) bool {
	inBackoff := job.State == state.JobFailed && job.RecurringTime > 0
	if command.Intent != record.JobComplete || !inBackoff {
		return false
	}
	j := step.JournalOf(s, s.View.ElementInstance(job.ElementInstanceKey).ProcessInstanceKey)
	return j != nil && j.IsStep(job.Type) && j.Awaiting(job.Key) != 0
}
