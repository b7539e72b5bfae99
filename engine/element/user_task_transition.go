package element

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// transition is a change of a user task. It begins with one event, runs the task listeners, and ends as finished or denied.
type transition struct {
	listeners        string
	finished, denied record.Intent
	command          record.Intent
	noun             string // in the rejection; empty if listeners cannot deny the transition
}

// transitions are indexed by the event that begins them.
var transitions = [...]transition{
	record.UserTaskCreating:   {listeners: bpmn.ListenCreating, finished: record.UserTaskCreated},
	record.UserTaskCanceling:  {listeners: bpmn.ListenCanceling, finished: record.UserTaskCanceled},
	record.UserTaskAssigning:  {bpmn.ListenAssigning, record.UserTaskAssigned, record.UserTaskAssignmentDenied, record.UserTaskAssign, "Assignment"},
	record.UserTaskClaiming:   {bpmn.ListenAssigning, record.UserTaskAssigned, record.UserTaskAssignmentDenied, record.UserTaskClaim, "Assignment"},
	record.UserTaskUpdating:   {bpmn.ListenUpdating, record.UserTaskUpdated, record.UserTaskUpdateDenied, record.UserTaskUpdate, "Update"},
	record.UserTaskCompleting: {bpmn.ListenCompleting, record.UserTaskCompleted, record.UserTaskCompletionDenied, record.UserTaskComplete, "Completion"},
}

// BeginTransition begins to assign, claim, update or complete a user task. pending is the task as the command wants it. The
// command gets its response when the transition ends.
func BeginTransition(s *step.Step, begin record.Intent, pending *record.UserTask) {
	x := execution(s, s.View.ElementInstance(pending.ElementInstanceKey))
	x.locate(pending)
	pending.Request.ID = s.RequestID()
	x.beginTransition(begin, pending)
}

func (x *Execution) beginTransition(begin record.Intent, pending *record.UserTask) {
	x.Emit(pending.UserTaskKey, begin, pending)
	x.continueTransition(false)
}

// ResumeTransition continues the transition of an instance's user task after an incident.
func ResumeTransition(s *step.Step, e *state.ElementInstance) {
	execution(s, e).continueTransition(true)
}

// continueTransition runs the next task listener or, when none is left, finishes the transition.
func (x *Execution) continueTransition(resumed bool) {
	task := x.userTask()
	t, pending := transitions[task.State], task.Pending
	// After an incident the listeners start again, but their corrections stay.
	if x.listenersDone() > 0 || resumed && Deniable(task) && len(pending.ChangedAttributes) > 0 {
		pending.ChangedAttributes = task.Task.With(&pending, append(record.CorrectableAttributes(), record.TaskVariables)...).ChangedAttributes
	}
	if x.awaitListener(record.JobKindTaskListener, t.listeners, listenerHeaders(pending)) {
		return
	}
	if task.State == record.UserTaskCompleting && x.denyRepeatedActor(&pending) {
		return
	}
	switch {
	case task.State == record.UserTaskCreating && task.InitialAssignee != "":
		pending.Assignee = ""
		pending.ChangedAttributes = slices.DeleteFunc(pending.ChangedAttributes, func(name string) bool { return name == record.TaskAssignee })
	case pending.Request.DocumentKey != 0 && pending.Request.Local:
		x.setLocal(x.Key, pending.Variables)
	case pending.Request.DocumentKey != 0:
		x.propagateResult(x.Key, pending.Variables)
	}
	x.Emit(pending.UserTaskKey, t.finished, &pending)
	x.respond(t.finished, &pending)
	switch {
	case task.State == record.UserTaskCreating && task.InitialAssignee != "":
		x.beginTransition(record.UserTaskAssigning, pending.With(&record.UserTask{Assignee: task.InitialAssignee}, record.TaskAssignee))
	case task.State == record.UserTaskCompleting:
		CompleteJob(x.Step, x.instance(), "", pending.Variables)
	case task.State == record.UserTaskCanceling:
		x.terminated()
	}
}

// listenerHeaders describe the task to the worker of a task listener.
func listenerHeaders(task record.UserTask) record.Document {
	for _, list := range []*[]string{&task.CandidateGroups, &task.CandidateUsers, &task.ChangedAttributes} {
		if len(*list) == 0 {
			*list = nil
		}
	}
	b := attributeHeaders(&task)
	setTaskHeader(b, "action", task.Action)
	setTaskHeader(b, "changedAttributes", listText(task.ChangedAttributes))
	setTaskHeader(b, "priority", strconv.Itoa(int(task.Priority)))
	setTaskHeader(b, "userTaskKey", strconv.FormatInt(task.UserTaskKey, 10))
	return b.Document()
}

// CompleteTaskListener continues the transition that waited for a listener's job, with the worker's result if there is one.
func CompleteTaskListener(s *step.Step, e *state.ElementInstance, result *record.JobResult) {
	x := execution(s, e)
	task := x.userTask()
	if result != nil && result.Denied {
		x.deny(task, result.DeniedReason)
		return
	}
	if result != nil {
		if corrected := task.Pending.With(&result.Corrections, result.Corrections.ChangedAttributes...); len(corrected.ChangedAttributes) > 0 {
			x.Emit(e.UserTaskKey, record.UserTaskCorrected, corrected)
		}
	}
	x.continueTransition(false)
}

// Deniable reports whether listeners may deny the current transition of a task.
func Deniable(task *state.UserTask) bool { return transitions[task.State].noun != "" }

// deny leaves the task as it was before the transition.
func (x *Execution) deny(task *state.UserTask, reason string) {
	t, denied := transitions[task.State], task.Task
	denied.DeniedReason = reason
	x.Emit(denied.UserTaskKey, t.denied, &denied)
	if key := task.Pending.Request.DocumentKey; key != 0 {
		x.Emit(key, record.VariableDocumentUpdateDenied, variableUpdate(&task.Pending))
		x.rejectRequest(task, "Variable update for user task instance with key '%d' was denied by Task Listener. Reason to deny: '%s'", x.Key, reason)
		return
	}
	x.rejectRequest(task, "%s of the User Task with key '%d' was denied by Task Listener. Reason to deny: '%s'", t.noun, denied.UserTaskKey, reason)
}

// respond accepts the command that began a finished transition.
func (x *Execution) respond(finished record.Intent, task *record.UserTask) {
	if key := task.Request.DocumentKey; key != 0 {
		x.Emit(key, record.VariableDocumentUpdated, variableUpdate(task))
		x.RespondTo(task.Request.ID, key, record.VariableDocumentUpdated, variableUpdate(task))
		return
	}
	x.RespondTo(task.Request.ID, task.UserTaskKey, finished, task)
}

// rejectRequest rejects the command that began the current transition, if its client waits.
func (x *Execution) rejectRequest(task *state.UserTask, format string, args ...any) {
	pending := &task.Pending
	command := record.NewCommand(pending.UserTaskKey, transitions[task.State].command, pending)
	if pending.Request.DocumentKey != 0 {
		command = record.NewCommand(x.Key, record.VariableDocumentUpdate, variableUpdate(pending))
	}
	step.RejectUnrecorded(x.Step, pending.Request.ID, command, record.InvalidState, fmt.Sprintf(format, args...))
}

// variableUpdate is the variable document that began an updating transition.
func variableUpdate(task *record.UserTask) *record.VariableDocument {
	return &record.VariableDocument{ScopeKey: task.ElementInstanceKey, Local: task.Request.Local, Variables: task.Variables, TenantID: task.TenantID}
}
