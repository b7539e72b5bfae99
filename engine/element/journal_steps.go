package element

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// maxStepEntries is the length of a journal from which its owner gets no further step. Every step job carries the journal, and that of
// the settlement process must still fit into a message.
const maxStepEntries = 2000

// checkStepRules fails for a job that the journal of its instance does not allow.
func (x *Execution) checkStepRules(jobType string) *Failure {
	j := step.JournalOf(x.Step, x.Value.ProcessInstanceKey)
	if j == nil || !j.HasSteps() {
		return nil
	}
	if slices.Contains(j.Steps.Forbidden, jobType) {
		return &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf(
			"Expected to create a job of type '%s', but it cannot be mixed with tasks of the types '%s*', which this process uses. "+
				"Replace the task, then migrate or cancel the process instance.", jobType, j.Steps.JobTypePrefix)}
	}
	head := x.View.JournalHead(j.Owner())
	if j.IsStep(jobType) && head.Settlement == 0 && head.Length > maxStepEntries {
		return &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf(
			"Expected to create a job of type '%s', but the journal of the process instance has more than %d entries. "+
				"This is likely due to an endless loop. Cancel the process instance.", jobType, maxStepEntries)}
	}
	return nil
}

// Deliver journals the delivery of a step job, and returns the variables for a worker that fetches these names. Only the engine can
// supply [record.JournalVariable]: a process variable of that name never reaches a worker that fetches it.
func Deliver(s *step.Step, key int64, job *record.Job, variables record.Document, fetch []string) record.Document {
	j := step.JournalOf(s, job.ProcessInstanceKey)
	var delivery int32
	if j != nil && j.IsStep(job.Type) {
		delivery = j.Deliver(key, job)
	}
	if slices.Contains(fetch, record.OriginVariable) {
		variables = withOrigin(s, job, variables)
	}
	if slices.Contains(fetch, record.LocalsVariable) {
		variables = withLocals(s, job, variables)
	}
	if !slices.Contains(fetch, record.JournalVariable) {
		return variables
	}
	b := builderWithout(variables, record.JournalVariable)
	if j != nil && j.Carries(job.Type) {
		b.Add(record.JournalVariable, 0, j.Carry(delivery))
	}
	return b.Document()
}

// CarriedSize estimates the bytes that [Deliver] adds to the variables of a job.
func CarriedSize(s *step.Step, job *record.Job, fetch []string) int {
	if !slices.Contains(fetch, record.JournalVariable) {
		return 0
	}
	j := step.JournalOf(s, job.ProcessInstanceKey)
	if j == nil {
		return 0
	}
	return j.CarriedSize()
}

// TakeReport journals the report among the variables that the worker of a step job has sent, and returns the other variables.
// ok is false, and nothing has changed, if the report is not about this job.
func TakeReport(s *step.Step, key int64, job *record.Job, variables record.Document) (others record.Document, ok bool) {
	report, reported := variables.Get(record.ReportVariable)
	if !reported {
		return variables, true
	}
	j := step.JournalOf(s, job.ProcessInstanceKey)
	if j == nil || !j.IsStep(job.Type) {
		return variables, true
	}
	return builderWithout(variables, record.ReportVariable).Document(), j.Report(key, report.Value)
}

func builderWithout(d record.Document, name string) *record.Builder {
	b := &record.Builder{}
	d.Each(func(e record.Entry) bool {
		if e.Name != name {
			b.Add(e.Name, 0, e.Value)
		}
		return true
	})
	return b
}
