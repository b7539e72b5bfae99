package element

import (
	"fmt"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// JobValue is what the records of a job say, without variables.
func JobValue(view *state.View, j *state.Job) *record.Job {
	e := view.ElementInstance(j.ElementInstanceKey)
	definition, element := view.Element(e)
	v := &record.Job{
		Type: j.Type, Worker: j.Worker, Retries: j.Retries, RecurringTime: -1, Deadline: -1,
		ErrorMessage: j.ErrorMessage, ErrorCode: j.ErrorCode, CustomHeaders: definition.Headers(element),
		ElementID: element.ID, ElementInstanceKey: e.Key, BpmnProcessID: definition.BpmnProcessID,
		ProcessDefinitionVersion: definition.Version, ProcessDefinitionKey: definition.Key,
		ProcessInstanceKey: e.ProcessInstanceKey, TenantID: e.TenantID, Tags: e.Tags, Kind: j.Kind, ListenerEvent: j.ListenerEvent,
	}
	if j.Headers != "" || j.Kind != "" {
		v.CustomHeaders = record.Document(j.Headers)
	}
	if j.Deadline > 0 {
		v.Deadline = j.Deadline
	}
	if j.RecurringTime > 0 {
		v.RecurringTime = j.RecurringTime
	}
	return v
}

// JobVariables are the variables that the worker of a job gets. A task listener also sees those that its transition would set.
func JobVariables(view *state.View, j *state.Job) record.Document {
	return FetchJobVariables(view, j, nil)
}

// FetchJobVariables is JobVariables for a worker that fetches only some names. It does not read the other large values.
func FetchJobVariables(view *state.View, j *state.Job, names []string) record.Document {
	return view.Resolve(storedJobVariables(view, j).Only(names))
}

func storedJobVariables(view *state.View, j *state.Job) record.Document {
	visible := view.StoredVisibleVariables(j.ElementInstanceKey)
	if j.Kind != record.JobKindTaskListener {
		return visible
	}
	b := builderWith(visible)
	view.UserTask(view.ElementInstance(j.ElementInstanceKey).UserTaskKey).Pending.Variables.Each(func(e record.Entry) bool {
		b.Set(e.Name, 0, e.Value)
		return true
	})
	return b.Document()
}

// builderWith returns a builder that has the entries of a document.
func builderWith(d record.Document) *record.Builder {
	b := &record.Builder{}
	d.Each(func(e record.Entry) bool {
		b.Add(e.Name, 0, e.Value)
		return true
	})
	return b
}

// AwaitsJob reports whether the element instance of a job still wants its outcome.
func AwaitsJob(s *step.Step, j *state.Job) bool {
	return j.Kind == record.JobKindExecutionListener || j.ListenerEvent == bpmn.ListenCanceling || Waits(s, j.ElementInstanceKey)
}

// PushJob gives a job that waits for a worker to a stream that takes it, if there is one.
func PushJob(s *step.Step, key int64) {
	job := s.View.Job(key)
	if job == nil || job.State != state.JobActivatable {
		return
	}
	value := JobValue(s.View, job)
	target, ok := s.AcquireStream(value.Type, value.TenantID)
	if !ok {
		return
	}
	fetched := storedJobVariables(s.View, job).Only(target.FetchVariables)
	if state.ResolvedSize(fetched) > MaxJobBytes {
		return // another worker may fetch fewer variables
	}
	batch := &record.JobBatch{
		Type: value.Type, Worker: target.Worker, Timeout: target.Timeout, MaxJobsToActivate: 1,
		TenantIDs: []string{value.TenantID}, Stream: target.Stream,
	}
	AddToBatch(s, batch, key, value)
	s.Emit(-1, record.JobBatchActivated, batch)
	pushed := *value
	pushed.Variables = Deliver(s, key, value, s.View.Resolve(fetched), target.FetchVariables)
	s.Push(step.Push{Stream: target.Stream, Key: key, Job: pushed})
}

// MaxJobBytes bounds the variables of a job that is given to a worker: clients take messages of
// 4 MiB, and a little is needed for everything else.
const MaxJobBytes = 4<<20 - 128<<10

// RaiseTooLarge makes an incident of a job whose variables no worker can be given. Resolving it
// offers the job again.
func RaiseTooLarge(s *step.Step, job *state.Job) {
	RaiseJobIncident(s, job.Key, s.View.ElementInstance(job.ElementInstanceKey), &Failure{
		Type: record.ErrorTypeMessageSizeExceeded,
		Message: fmt.Sprintf("Expected to give job with key '%d' to a worker, but its variables have more than %d bytes, which no message can hold. "+
			"Make the variables smaller, or have the worker fetch only those that it needs, and resolve the incident.", job.Key, MaxJobBytes),
	})
}

// AddToBatch puts a job into a batch that is to be activated for a worker: the job gets the
// batch's worker and deadline.
func AddToBatch(s *step.Step, batch *record.JobBatch, key int64, job *record.Job) {
	job.Worker, job.Timeout, job.Deadline = batch.Worker, batch.Timeout, s.After(batch.Timeout)
	job.CustomHeaders = withSecretInputs(s, job)
	job.CustomHeaders = withStrictHeader(s, job)
	batch.JobKeys = append(batch.JobKeys, key)
	batch.Jobs = append(batch.Jobs, *job)
}

// CompleteJob has the element instance of a completed job go on with the job's variables.
func CompleteJob(s *step.Step, e *state.ElementInstance, jobType string, variables record.Document) {
	x := execution(s, e)
	if len(variables) > 0 && !x.setsFacts(jobType) {
		variables = x.withoutFacts(x.Element, variables)
	}
	x.triggering(x.Element.ID, variables)
	x.requestCompletion()
}

// FailJob gives the instance of a failed job the variables its worker left, as its own.
func FailJob(s *step.Step, e *state.ElementInstance, variables record.Document) {
	x := execution(s, e)
	x.setLocal(e.Key, x.withoutFacts(nil, variables))
}

// RaiseJobIncident makes an incident of a job that cannot go on.
func RaiseJobIncident(s *step.Step, job int64, e *state.ElementInstance, f *Failure) {
	x := execution(s, e)
	s.Emit(s.NextKey(), record.IncidentCreated, &record.Incident{
		ErrorType: f.Type, ErrorMessage: f.Message, BpmnProcessID: x.Value.BpmnProcessID,
		ProcessDefinitionKey: x.Value.ProcessDefinitionKey, ProcessInstanceKey: x.Value.ProcessInstanceKey,
		ElementID: x.Value.ElementID, ElementInstanceKey: e.Key, JobKey: job, VariableScopeKey: e.Key, TenantID: x.Value.TenantID,
	})
}
