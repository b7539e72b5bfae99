package element

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
)

// defaultPriority is the priority of a converted task whose expression fails.
const defaultPriority = 50

// planConversion prepares the native task that replaces the job of a user task. It has the job's attributes, and the assignee and
// priority of the target. An element that has no such job yet, or no longer, needs none.
func (m *migration) planConversion(mv *move) *Rejection {
	jobKey, native := mv.from.instance().JobKey, mv.to.Element.UserTask
	if mv.from.Element.UserTask != nil || native == nil || jobKey == 0 || m.View.Job(jobKey).Kind != "" {
		return nil
	}
	task, embeddedForm := taskOfJob(JobValue(m.View, m.View.Job(jobKey)).CustomHeaders)
	priority, failure := mv.to.evalPriority(native.Priority)
	if failure != nil {
		priority = defaultPriority
	}
	task.Priority, failure = priority, nil
	at := slices.IndexFunc(native.Attributes, func(a bpmn.TaskAttribute) bool { return a.Name == "assignee" })
	if at >= 0 {
		task.Assignee, failure = mv.to.evalText(native.Attributes[at].Value)
	}
	if failure == nil && embeddedForm { // a native task cannot have one
		failure = mv.to.evalForm(task)
	}
	if failure == nil {
		failure = mv.to.fixDistinct(task)
	}
	if failure != nil {
		return invalidState("active user task with id '%s' cannot be converted to the user task with id '%s'. %s",
			mv.from.Element.ID, mv.to.Element.ID, failure.Message)
	}
	mv.converted = task
	return nil
}

// taskOfJob reads the candidates, dates, form and custom headers from the headers of a user task's job.
func taskOfJob(headers record.Document) (task *record.UserTask, embeddedForm bool) {
	var custom record.Builder
	task = &record.UserTask{FormKey: -1}
	headers.Each(func(h record.Entry) bool {
		attribute, reserved := strings.CutPrefix(h.Name, record.TaskHeaderPrefix)
		if !reserved {
			custom.Set(h.Name, 0, h.Value)
			return true
		}
		var text string
		_ = json.Unmarshal(h.Value, &text) // attributeHeaders wrote these
		switch attribute {
		case "candidateGroups":
			_ = json.Unmarshal([]byte(text), &task.CandidateGroups)
		case "candidateUsers":
			_ = json.Unmarshal([]byte(text), &task.CandidateUsers)
		case "dueDate":
			task.DueDate = text
		case "followUpDate":
			task.FollowUpDate = text
		case "formKey":
			key, err := strconv.ParseInt(text, 10, 64)
			embeddedForm = strings.HasPrefix(text, "camunda-forms:bpmn:")
			if err == nil {
				task.FormKey = key
			} else if !embeddedForm {
				task.ExternalFormReference = text
			}
		}
		return true
	})
	task.CustomHeaders = custom.Document()
	return task, embeddedForm
}

// evalForm gives a task the form of the element, if it has one.
func (x *Execution) evalForm(task *record.UserTask) *Failure {
	own, failure := x.evalAttributes(nil)
	if failure != nil {
		return failure
	}
	task.FormKey = own.FormKey
	if external := x.Element.UserTask.ExternalForm; external != nil {
		task.ExternalFormReference, failure = x.evalText(external)
	}
	return failure
}

// createConverted creates and assigns the native task of an element whose job has been canceled. No task listener runs, because
// the task existed before.
func (m *migration) createConverted(mv *move) {
	x, assigned := mv.to, mv.converted
	assigned.UserTaskKey, assigned.CreationTimestamp = x.NextKey(), x.Now()
	x.locate(assigned)
	created := *assigned
	created.Assignee, assigned.ChangedAttributes = "", []string{record.TaskAssignee}
	x.Emit(created.UserTaskKey, record.UserTaskCreating, &created)
	x.Emit(created.UserTaskKey, record.UserTaskCreated, &created)
	x.Emit(created.UserTaskKey, record.UserTaskAssigning, assigned)
	x.Emit(created.UserTaskKey, record.UserTaskAssigned, assigned)
}
