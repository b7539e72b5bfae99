package rest

import (
	"context"
	"encoding/json"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// UserTaskQueries reads user tasks and forms. Queries that also implement it serve those operations.
type UserTaskQueries interface {
	UserTasks(ctx context.Context, s Search) (Found[UserTask], error)
	UserTask(ctx context.Context, key int64) (UserTask, error)
	// UserTaskVariables finds the variables that a task sees; an inner scope hides an outer one.
	UserTaskVariables(ctx context.Context, task int64, s Search) (Found[Variable], error)
	// UserTaskForm is nil for a task without a deployed form.
	UserTaskForm(ctx context.Context, task int64) (*Form, error)
	// StartForm is the latest version of the form of a definition's start event; nil if it has none.
	StartForm(ctx context.Context, definition int64) (*Form, error)
}

// UserTask is a native user task, open or ended.
type UserTask struct {
	Key  int64  `json:"userTaskKey,string"`
	Name string `json:"name,omitempty"`
	// State is CREATED, COMPLETED or CANCELED or, while task listeners run, CREATING, ASSIGNING, UPDATING, COMPLETING or CANCELING.
	State                 string          `json:"state"`
	Assignee              string          `json:"assignee,omitempty"`
	CandidateGroups       []string        `json:"candidateGroups"`
	CandidateUsers        []string        `json:"candidateUsers"`
	Priority              int32           `json:"priority"`
	CreationDate          Time            `json:"creationDate"`
	CompletionDate        Time            `json:"completionDate,omitempty"`
	DueDate               Time            `json:"dueDate,omitempty"`
	FollowUpDate          Time            `json:"followUpDate,omitempty"`
	FormKey               int64           `json:"formKey,string,omitempty"`
	ExternalFormReference string          `json:"externalFormReference,omitempty"`
	CustomHeaders         json.RawMessage `json:"customHeaders"`
	Tags                  []string        `json:"tags"` // of the process instance
	UserTaskOrigin
}

// UserTaskOrigin is the element and the process of a user task.
type UserTaskOrigin struct {
	ElementID         string `json:"elementId"`
	ElementKey        int64  `json:"elementInstanceKey,string"`
	InstanceKey       int64  `json:"processInstanceKey,string"`
	ProcessName       string `json:"processName,omitempty"`
	DefinitionID      string `json:"processDefinitionId"`
	DefinitionVersion int32  `json:"processDefinitionVersion"`
	DefinitionKey     int64  `json:"processDefinitionKey,string"`
	Tenant            string `json:"tenantId"`
}

// Form is a deployed form. Its schema is the JSON text that form-js renders.
type Form struct {
	Key     int64  `json:"formKey,string"`
	ID      string `json:"formId"`
	Version int32  `json:"version"`
	Schema  string `json:"schema"`
	Tenant  string `json:"tenantId"`
}

var userTaskFields = fields{
	"userTaskKey": keyed, "state": text, "assignee": text, "candidateGroup": text, "candidateUser": text, "priority": number,
	"creationDate": moment, "completionDate": moment, "dueDate": moment, "followUpDate": moment, "elementId": text,
	"elementInstanceKey": keyed, "processInstanceKey": keyed, "processDefinitionId": text, "processDefinitionKey": keyed, "tenantId": text,
	"name": text, "processInstanceVariables": variableList, "localVariables": variableList,
}

// ofTasks makes a query of UserTaskQueries one of Queries.
func ofTasks[A, T any](find func(UserTaskQueries, context.Context, A) (T, error)) func(Queries, context.Context, A) (T, error) {
	return func(q Queries, ctx context.Context, argument A) (found T, _ error) {
		if tasks, ok := q.(UserTaskQueries); ok {
			return find(tasks, ctx, argument)
		}
		return found, status.Error(codes.Unimplemented, "this server cannot query user tasks and forms")
	}
}

func (a *api) searchUserTaskVariables(c *call) (any, error) {
	return search(a, variableFields, ofTasks(func(q UserTaskQueries, ctx context.Context, s Search) (Found[Variable], error) {
		task, err := c.key("userTaskKey")
		if err != nil {
			return Found[Variable]{}, err
		}
		return q.UserTaskVariables(ctx, task, s)
	}))(c)
}
