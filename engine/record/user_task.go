package record

import (
	"slices"
	"strings"
	"time"
)

// The intents of a UserTask.
const (
	UserTaskCreating Intent = iota
	UserTaskCreated
	UserTaskComplete
	UserTaskCompleting
	UserTaskCompleted
	UserTaskCanceling
	UserTaskCanceled
	UserTaskAssign
	UserTaskAssigning
	UserTaskAssigned
	UserTaskClaim
	UserTaskUpdate
	UserTaskUpdating
	UserTaskUpdated
	UserTaskMigrated
	_ // COMPLETE_TASK_LISTENER and DENY_TASK_LISTENER are part of completing the job here
	_
	UserTaskCompletionDenied
	UserTaskCorrected
	UserTaskAssignmentDenied
	UserTaskClaiming
	UserTaskUpdateDenied
)

var userTaskIntents = []string{
	"CREATING", "CREATED", "COMPLETE", "COMPLETING", "COMPLETED", "CANCELING", "CANCELED", "ASSIGN", "ASSIGNING", "ASSIGNED", "CLAIM",
	"UPDATE", "UPDATING", "UPDATED", "MIGRATED", "COMPLETE_TASK_LISTENER", "DENY_TASK_LISTENER", "COMPLETION_DENIED", "CORRECTED",
	"ASSIGNMENT_DENIED", "CLAIMING", "UPDATE_DENIED",
}

// The names in UserTask.ChangedAttributes.
const (
	TaskAssignee        = "assignee"
	TaskCandidateGroups = "candidateGroupsList"
	TaskCandidateUsers  = "candidateUsersList"
	TaskDueDate         = "dueDate"
	TaskFollowUpDate    = "followUpDate"
	TaskPriority        = "priority"
	TaskVariables       = "variables"
)

// TaskHeaderPrefix begins the names of the job headers that describe a user task.
const TaskHeaderPrefix = "io.camunda.zeebe:"

// CorrectableAttributes lists the attributes of a user task that an update or a task listener may change.
func CorrectableAttributes() []string {
	return []string{TaskAssignee, TaskCandidateGroups, TaskCandidateUsers, TaskDueDate, TaskFollowUpDate, TaskPriority}
}

// TaskMillis is the due or follow-up date of a user task in ms since the epoch; 0 if the text is no date.
func TaskMillis(date string) int64 {
	date, _, _ = strings.Cut(date, "[") // the offset before the zone's name fixes the instant
	for _, layout := range [...]string{time.RFC3339, "2006-01-02T15:04Z07:00"} {
		if t, err := time.ParseInLocation(layout, date, time.UTC); err == nil {
			return t.UnixMilli()
		}
	}
	return 0
}

// UserTask is a native user task. The record's key is the task. It came with data format 2.
type UserTask struct {
	UserTaskKey              int64    `json:"userTaskKey"`
	Assignee                 string   `json:"assignee"`
	CandidateGroups          []string `json:"candidateGroupsList"`
	CandidateUsers           []string `json:"candidateUsersList"`
	DueDate                  string   `json:"dueDate"`
	FollowUpDate             string   `json:"followUpDate"`
	Priority                 int32    `json:"priority"`
	FormKey                  int64    `json:"formKey"` // -1 if none
	ExternalFormReference    string   `json:"externalFormReference"`
	CustomHeaders            Document `json:"customHeaders"`
	CreationTimestamp        int64    `json:"creationTimestamp"`
	Action                   string   `json:"action"`
	ChangedAttributes        []string `json:"changedAttributes"`
	Variables                Document `json:"variables"`
	DeniedReason             string   `json:"deniedReason"`
	ElementID                string   `json:"elementId"`
	ElementInstanceKey       int64    `json:"elementInstanceKey"`
	BpmnProcessID            string   `json:"bpmnProcessId"`
	ProcessDefinitionVersion int32    `json:"processDefinitionVersion"`
	ProcessDefinitionKey     int64    `json:"processDefinitionKey"`
	ProcessInstanceKey       int64    `json:"processInstanceKey"`
	TenantID                 string   `json:"tenantId"`

	Request TaskRequest `json:"-"`
	// UserGroups are the groups of Request.User. Events never have them. They came with data format 3.
	UserGroups []string `json:"-"`
	// UserID identifies a user whatever their name is: in a command the sender, and otherwise the assignee, if they assigned the task
	// to themselves. It came with data format 3.
	UserID string `json:"-"`
	// Actor is the signed-in user who completes the task. A program is none. Actor and Distinct came with data format 8.
	Actor    Actor    `json:"-"`
	Distinct Distinct `json:"-"`
}

// TaskRequest is the command that began a transition of a user task. It gets its response when the task listeners are done.
type TaskRequest struct {
	ID uint64 // 0 if no client waits
	// DocumentKey is set if the command updates variables, and Local is then its update semantics.
	DocumentKey int64
	Local       bool
	// User is set in a command that only the task's assignee or a candidate may send. Events never have it.
	User string
}

// ValueType implements Value.
func (*UserTask) ValueType() ValueType { return UserTaskValue }

// Fields implements Value.
func (v *UserTask) Fields(c *Codec) {
	hasActors := v.Actor != Actor{} || v.Distinct.Group != ""
	if c.head(hasActors || len(v.UserGroups) > 0 || v.UserID != "") {
		if c.head(hasActors) {
			v.Actor.Fields(c)
			v.Distinct.fields(c)
		}
		c.Strings(&v.UserGroups)
		c.String(&v.UserID)
	}
	c.Int(&v.UserTaskKey)
	c.String(&v.Assignee)
	c.Strings(&v.CandidateGroups)
	c.Strings(&v.CandidateUsers)
	c.String(&v.DueDate)
	c.String(&v.FollowUpDate)
	c.Int32(&v.Priority)
	c.Int(&v.FormKey)
	c.String(&v.ExternalFormReference)
	v.CustomHeaders.fields(c)
	c.Int(&v.CreationTimestamp)
	c.String(&v.Action)
	c.Strings(&v.ChangedAttributes)
	v.Variables.fields(c)
	c.String(&v.DeniedReason)
	c.String(&v.ElementID)
	c.Int(&v.ElementInstanceKey)
	c.String(&v.BpmnProcessID)
	c.Int32(&v.ProcessDefinitionVersion)
	c.Int(&v.ProcessDefinitionKey)
	c.Int(&v.ProcessInstanceKey)
	tenant(c, &v.TenantID)
	c.Uint(&v.Request.ID)
	c.Int(&v.Request.DocumentKey)
	c.Bool(&v.Request.Local)
	c.String(&v.Request.User)
}

// With returns the task with the named attributes of another. Its ChangedAttributes are those whose value differed.
func (v *UserTask) With(from *UserTask, names ...string) *UserTask {
	task := *v
	task.ChangedAttributes = nil
	for _, name := range names {
		var changed bool
		switch name {
		case TaskAssignee:
			task.Assignee, changed = from.Assignee, v.Assignee != from.Assignee
			task.UserID = ""
			if from.Assignee != "" {
				task.UserID = from.UserID
			}
		case TaskCandidateGroups:
			task.CandidateGroups, changed = from.CandidateGroups, !slices.Equal(v.CandidateGroups, from.CandidateGroups)
		case TaskCandidateUsers:
			task.CandidateUsers, changed = from.CandidateUsers, !slices.Equal(v.CandidateUsers, from.CandidateUsers)
		case TaskDueDate:
			task.DueDate, changed = from.DueDate, v.DueDate != from.DueDate
		case TaskFollowUpDate:
			task.FollowUpDate, changed = from.FollowUpDate, v.FollowUpDate != from.FollowUpDate
		case TaskPriority:
			task.Priority, changed = from.Priority, v.Priority != from.Priority
		case TaskVariables:
			task.Variables, changed = from.Variables, from.Variables.Len() > 0
		}
		if changed {
			task.ChangedAttributes = append(task.ChangedAttributes, name)
		}
	}
	return &task
}
