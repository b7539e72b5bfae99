package enginequery

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/internal/ops"
)

var _ rest.UserTaskQueries = (*Queries)(nil)

// UserTasks implements rest.UserTaskQueries.
func (q *Queries) UserTasks(ctx context.Context, s rest.Search) (rest.Found[rest.UserTask], error) {
	names := names{models: q.models}
	var instances []any
	found, err := search(ctx, s, "userTaskKey", q.find.UserTasks, func(u *ops.UserTask) rest.UserTask {
		instances = append(instances, u.InstanceKey)
		return rest.UserTask{
			Key: u.Key, Name: names.of(ctx, u.DefinitionKey, u.ElementID), State: u.State, Assignee: u.Assignee,
			CandidateGroups: u.CandidateGroups,
			CandidateUsers:  u.CandidateUsers, Priority: u.Priority, CreationDate: rest.Time(u.CreatedAt), CompletionDate: rest.Time(u.EndedAt),
			DueDate: rest.Time(u.DueAt), FollowUpDate: rest.Time(u.FollowUpAt), FormKey: u.FormKey, ExternalFormReference: u.ExternalForm,
			CustomHeaders: json.RawMessage(u.Headers),
			UserTaskOrigin: rest.UserTaskOrigin{
				ElementID: u.ElementID, ElementKey: u.ElementKey, InstanceKey: u.InstanceKey, ProcessName: names.of(ctx,
					u.DefinitionKey, u.ProcessID),
				DefinitionID: u.ProcessID, DefinitionVersion: u.Version, DefinitionKey: u.DefinitionKey, Tenant: tenant,
			},
		}
	})
	tags := map[int64][]string{}
	tagsErr := related(ctx, "processInstanceKey", instances, q.find.Instances, func(i *ops.Instance) { tags[i.Key] = i.Tags })
	for i := range found.Items {
		task := &found.Items[i]
		task.Tags = append([]string{}, tags[task.InstanceKey]...)
	}
	return found, cmp.Or(err, statusOf(names.err), tagsErr)
}

// UserTask implements rest.UserTaskQueries.
func (q *Queries) UserTask(ctx context.Context, key int64) (rest.UserTask, error) {
	return one(q.UserTasks(ctx, byKey("userTaskKey", key)))
}

// UserTaskVariables implements rest.UserTaskQueries.
func (q *Queries) UserTaskVariables(ctx context.Context, key int64, s rest.Search) (rest.Found[rest.Variable], error) {
	task, err := q.UserTask(ctx, key)
	if err != nil {
		return rest.Found[rest.Variable]{}, err
	}
	return search(ctx, s, "name", func(ctx context.Context, t ops.Terms, p ops.Page) (ops.List[ops.Variable], error) {
		return q.find.VisibleVariables(ctx, task.InstanceKey, task.ElementKey, t, p)
	}, variableOf)
}

// UserTaskForm implements rest.UserTaskQueries.
func (q *Queries) UserTaskForm(ctx context.Context, key int64) (*rest.Form, error) {
	task, err := q.UserTask(ctx, key)
	if err != nil || task.FormKey == 0 {
		return nil, err
	}
	return formOf(q.find.Form(ctx, task.FormKey))
}

// StartForm implements rest.UserTaskQueries.
func (q *Queries) StartForm(ctx context.Context, key int64) (*rest.Form, error) {
	if _, err := q.ProcessDefinition(ctx, key); err != nil {
		return nil, err
	}
	id, err := q.models.StartFormID(ctx, key)
	if err != nil || id == "" {
		return nil, statusOf(err)
	}
	return formOf(q.find.LatestForm(ctx, id))
}

func formOf(f ops.Form, err error) (*rest.Form, error) {
	if err != nil {
		return nil, statusOf(err)
	}
	return &rest.Form{Key: f.Key, ID: f.ID, Version: f.Version, Schema: f.Schema, Tenant: tenant}, nil
}
