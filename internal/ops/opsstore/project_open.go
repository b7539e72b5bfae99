package opsstore

import (
	"bytes"
	"encoding/xml"
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/xmltext"
)

// job keeps open jobs, and notes attempts that failed. A job that came to be and ended in the same run leaves no trace.
func (p projection) job(r *record.Record, v *record.Job) {
	switch r.Intent {
	case record.JobCompleted, record.JobCanceled:
		p.dropJob(r.Key)
	case record.JobErrorThrown: // when nothing catches the error, the incident is there instead until the job is offered again
		p.attemptFailed(r, v)
		p.dropJob(r.Key)
	case record.JobCreated:
		if isStep(v) && !ops.IsAboutPayment(v.BpmnProcessID) {
			c := p.payment(v.ProcessInstanceKey)
			c.NoteStep()
			c.ChangedAt = r.Timestamp
		}
		p.created[r.Key] = true
		p.putJob(r, r.Key, v, v.Worker, v.Deadline)
	case record.JobFailed:
		p.attemptFailed(r, v)
		p.putJob(r, r.Key, v, "", 0)
	case record.JobTimedOut, record.JobYielded, record.JobRecurredAfterBackoff:
		p.putJob(r, r.Key, v, "", 0)
	case record.JobRetriesUpdated: // mostly of a job that failed: the record still names who had it last
		worker, deadline := "", int64(0)
		if job := p.Jobs[r.Key]; job != nil {
			worker, deadline = job.Worker, job.Deadline
		}
		p.putJob(r, r.Key, v, worker, deadline)
	default:
		p.putJob(r, r.Key, v, v.Worker, v.Deadline)
	}
}

// attemptFailed notes an attempt of a worker in the history, and counts it if the instance is a payment.
func (p projection) attemptFailed(r *record.Record, v *record.Job) {
	message := v.ErrorMessage
	if v.ErrorCode != "" {
		message = v.ErrorCode + ": " + message
	}
	p.change(v.ProcessInstanceKey).Add(v.ProcessInstanceKey, ops.Event{
		Kind: ops.Failed, At: r.Timestamp, ElementID: v.ElementID, Type: v.Type, Key: r.Key, ScopeKey: v.ElementInstanceKey, Name: v.Worker, Value: text(message),
	})
	// A money task throws a rejection, and fails its job to wait. Only a failure without retries is a fault.
	if isStep(v) && (r.Intent == record.JobErrorThrown || v.Retries > 0) {
		return
	}
	c := p.payment(v.ProcessInstanceKey)
	c.Failures++
	c.ChangedAt = r.Timestamp
}

func isStep(job *record.Job) bool { return strings.HasPrefix(job.Type, contract.StepPrefix) }

// jobBatch notes who has the jobs that were handed out.
func (p projection) jobBatch(r *record.Record, v *record.JobBatch) {
	if r.Intent != record.JobBatchActivated {
		return
	}
	p.Workers[ops.JobWorker{Type: v.Type, Name: v.Worker}] = r.Timestamp
	for i := range min(len(v.JobKeys), len(v.Jobs)) {
		job := &v.Jobs[i]
		p.putJob(r, v.JobKeys[i], job, v.Worker, job.Deadline)
	}
}

// putJob notes how a job is now. The store keeps the time that it was told first as that of its creation.
func (p projection) putJob(r *record.Record, key int64, v *record.Job, worker string, deadline int64) {
	createdAt := r.Timestamp
	if job := p.Jobs[key]; job != nil {
		createdAt = job.CreatedAt
	}
	p.Jobs[key] = &ops.Job{
		Key: key, InstanceKey: v.ProcessInstanceKey, ElementKey: v.ElementInstanceKey, DefinitionKey: v.ProcessDefinitionKey, ProcessID: v.BpmnProcessID,
		ElementID: v.ElementID, Type: v.Type, Worker: worker, Retries: v.Retries, Deadline: max(0, deadline), CreatedAt: createdAt, Error: v.ErrorMessage,
	}
	if v.Kind != "BPMN_ELEMENT" { // as exports name the empty kind
		p.Jobs[key].Kind, p.Jobs[key].ListenerEvent = v.Kind, v.ListenerEvent
	}
}

// dropJob forgets a job; one that this run made needs no row at all.
func (p projection) dropJob(key int64) {
	if p.created[key] {
		delete(p.Jobs, key)
		delete(p.created, key)
		return
	}
	p.Jobs[key] = nil
}

// message keeps what waits for somebody to come.
func (p projection) message(r *record.Record, v *record.Message) {
	switch r.Intent {
	case record.MessagePublished:
		if v.Name == contract.MessageReconciliationArchive {
			p.Archive = append(p.Archive, v.Variables.AppendJSON(nil))
		}
		if v.TimeToLive > 0 {
			p.Messages[r.Key] = &ops.Message{
				Key: r.Key, Name: v.Name, CorrelationKey: v.CorrelationKey, MessageID: v.MessageID, PublishedAt: r.Timestamp, Deadline: v.Deadline,
			}
		}
	case record.MessageExpired:
		end(p.Messages, r.Key)
	}
}

// subscription keeps which elements wait for a message, and notes the messages that reached them.
func (p projection) subscription(r *record.Record, v *record.ProcessMessageSubscription) {
	switch r.Intent {
	case record.ProcessMessageSubscriptionCreating:
		p.Subscriptions[r.Key] = &ops.Subscription{
			Key: r.Key, InstanceKey: v.ProcessInstanceKey, ElementKey: v.ElementInstanceKey, ProcessID: v.BpmnProcessID, ElementID: v.ElementID,
			Name: v.MessageName, CorrelationKey: v.CorrelationKey, CreatedAt: r.Timestamp,
		}
	case record.ProcessMessageSubscriptionCorrelated:
		p.change(v.ProcessInstanceKey).Add(v.ProcessInstanceKey, ops.Event{
			Kind: ops.Correlated, At: r.Timestamp, ElementID: v.ElementID, Key: v.MessageKey, ScopeKey: v.ElementInstanceKey, Name: v.MessageName, Value: text(v.CorrelationKey),
		})
		p.Models.Correlations = append(p.Models.Correlations, ops.Correlation{
			SubscriptionKey: r.Key, MessageKey: v.MessageKey, InstanceKey: v.ProcessInstanceKey, ElementKey: v.ElementInstanceKey,
			ProcessID: v.BpmnProcessID, ElementID: v.ElementID, Name: v.MessageName, CorrelationKey: v.CorrelationKey,
			CorrelatedAt: r.Timestamp,
		})
		if v.IsInterrupting {
			end(p.Subscriptions, r.Key)
		}
	case record.ProcessMessageSubscriptionDeleting:
		end(p.Subscriptions, r.Key)
	}
}

// startedByMessage notes the message that started an instance.
func (p projection) startedByMessage(r *record.Record, v *record.MessageStartEventSubscription) {
	if r.Intent != record.MessageStartEventSubscriptionCorrelated {
		return
	}
	p.Models.Correlations = append(p.Models.Correlations, ops.Correlation{
		SubscriptionKey: r.Key, MessageKey: v.MessageKey, InstanceKey: v.ProcessInstanceKey, ProcessID: v.BpmnProcessID,
		ElementID: v.StartEventID, Name: v.MessageName, CorrelationKey: v.CorrelationKey, CorrelatedAt: r.Timestamp,
	})
}

// timer keeps what will happen by itself.
func (p projection) timer(r *record.Record, v *record.Timer) {
	switch r.Intent {
	case record.TimerCreated:
		p.Timers[r.Key] = &ops.Timer{
			Key: r.Key, InstanceKey: max(0, v.ProcessInstanceKey), ElementKey: max(0, v.ElementInstanceKey), DefinitionKey: v.ProcessDefinitionKey,
			ElementID: v.TargetElementID, DueAt: v.DueDate, Repetitions: v.Repetitions,
		}
	case record.TimerTriggered, record.TimerCanceled:
		end(p.Timers, r.Key)
	}
}

// process keeps a definition. Every partition records it; that of its key counts.
func (p projection) process(r *record.Record, v *record.Process) {
	if r.Intent != record.ProcessCreated || record.PartitionOf(r.Key) != p.Partition {
		return
	}
	model := modelText(v.Resource)
	p.Definitions = append(p.Definitions, ops.Definition{
		Key: r.Key, ProcessID: v.BpmnProcessID, Name: processName(model, v.BpmnProcessID), Version: v.Version, VersionTag: v.VersionTag,
		ResourceName: v.ResourceName, DeployedAt: r.Timestamp, XML: string(model), MayBeStrict: v.MayBeStrict,
	})
}

// modelText converts a model to UTF-8, which is all that the store's text columns hold.
func modelText(resource []byte) []byte {
	text, _, err := xmltext.ToUTF8(resource)
	if err != nil { // the engine has accepted it, so this is a newer version's encoding
		return resource
	}
	return text
}

// processName reads the name of a process from its model, empty if it has none.
func processName(model []byte, id string) string {
	for d := xml.NewDecoder(bytes.NewReader(model)); ; {
		token, err := d.Token()
		if err != nil { // io.EOF, or no XML: a workflow in another format has no other name than its id
			return ""
		}
		element, ok := token.(xml.StartElement)
		if !ok || element.Name.Local != "process" {
			continue
		}
		var name, found string
		for _, a := range element.Attr {
			switch a.Name.Local {
			case "name":
				name = a.Value
			case "id":
				found = a.Value
			}
		}
		if found == id {
			return name
		}
	}
}
