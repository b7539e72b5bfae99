package rest

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// UserTaskCommands is the gateway's way to user tasks, for which gRPC has no calls. Its errors are statuses.
type UserTaskCommands interface {
	SubmitUserTask(ctx context.Context, key int64, intent record.Intent, task record.UserTask) error
}

func (a *api) submitUserTask(c *call, key int64, intent record.Intent, task record.UserTask) (any, error) {
	if a.UserTasks == nil {
		return nil, status.Error(codes.Unimplemented, "this server accepts no commands for user tasks")
	}
	return nil, a.UserTasks.SubmitUserTask(c.Context(), key, intent, task)
}

func (a *api) assignUserTask(c *call) (any, error) {
	body := struct {
		Assignee      string `json:"assignee"`
		AllowOverride bool   `json:"allowOverride"`
		Action        string `json:"action"`
	}{AllowOverride: true}
	task, err := c.keyed("userTaskKey", &body)
	if err != nil {
		return nil, err
	}
	if strings.TrimSpace(body.Assignee) == "" {
		return nil, invalid("No assignee provided")
	}
	intent := record.UserTaskAssign
	if !body.AllowOverride {
		intent = record.UserTaskClaim
	}
	return a.submitUserTask(c, task, intent, record.UserTask{Assignee: body.Assignee, Action: cmp.Or(body.Action, "assign")})
}

func (a *api) unassignUserTask(c *call) (any, error) {
	task, err := c.key("userTaskKey")
	if err != nil {
		return nil, err
	}
	return a.submitUserTask(c, task, record.UserTaskAssign, record.UserTask{Action: "unassign"})
}

// changeset has the attributes of a user task that are to change. Null keeps an attribute; an empty string or list clears it.
type changeset struct {
	CandidateGroups *[]string `json:"candidateGroups"`
	CandidateUsers  *[]string `json:"candidateUsers"`
	DueDate         *string   `json:"dueDate"`
	FollowUpDate    *string   `json:"followUpDate"`
	Priority        *int32    `json:"priority"`
}

func (a *api) updateUserTask(c *call) (any, error) {
	var body struct {
		Changeset changeset `json:"changeset"`
		Action    string    `json:"action"`
	}
	key, err := c.keyed("userTaskKey", &body)
	if err != nil {
		return nil, err
	}
	task := record.UserTask{Action: body.Action}
	change(&task, record.TaskCandidateGroups, &task.CandidateGroups, body.Changeset.CandidateGroups)
	change(&task, record.TaskCandidateUsers, &task.CandidateUsers, body.Changeset.CandidateUsers)
	change(&task, record.TaskDueDate, &task.DueDate, body.Changeset.DueDate)
	change(&task, record.TaskFollowUpDate, &task.FollowUpDate, body.Changeset.FollowUpDate)
	change(&task, record.TaskPriority, &task.Priority, body.Changeset.Priority)
	if task.Action == "" && task.ChangedAttributes == nil {
		return nil, invalid(`No update data provided. Provide at least an "action" or a non-null value for a supported attribute in the "changeset"`)
	}
	return a.submitUserTask(c, key, record.UserTaskUpdate, task)
}

// change sets an attribute of a task if a value is given.
func change[T any](task *record.UserTask, name string, attribute, given *T) {
	if given != nil {
		*attribute, task.ChangedAttributes = *given, append(task.ChangedAttributes, name)
	}
}

func (a *api) completeUserTask(c *call) (any, error) {
	var body struct {
		Variables json.RawMessage `json:"variables"`
		Action    string          `json:"action"`
	}
	key, err := c.keyed("userTaskKey", &body)
	if err != nil {
		return nil, err
	}
	task := record.UserTask{Action: body.Action}
	if len(body.Variables) > 0 {
		if err := task.Variables.UnmarshalJSON(body.Variables); err != nil {
			return nil, invalid("variables is not a JSON object: %v", err)
		}
	}
	return a.submitUserTask(c, key, record.UserTaskComplete, task)
}
