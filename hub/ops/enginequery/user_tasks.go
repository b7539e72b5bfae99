package enginequery

import (
	"context"
	"encoding/json"
	"encoding/xml"
	"strings"

	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/hub/ops"
)

var _ rest.UserTaskQueries = (*Queries)(nil)

// UserTasks implements rest.UserTaskQueries.
func (q *Queries) UserTasks(ctx context.Context, s rest.Search) (rest.Found[rest.UserTask], error) {
	models := map[int64]*modelNode{}
	return search(ctx, s, "userTaskKey", q.find.UserTasks, func(u *ops.UserTask) rest.UserTask {
		if models[u.DefinitionKey] == nil {
			models[u.DefinitionKey] = q.model(ctx, u.DefinitionKey)
		}
		model := models[u.DefinitionKey]
		return rest.UserTask{
			Key: u.Key, Name: model.find(u.ElementID).Name, State: u.State, Assignee: u.Assignee, CandidateGroups: u.CandidateGroups,
			CandidateUsers: u.CandidateUsers, Priority: u.Priority, CreationDate: rest.Time(u.CreatedAt), CompletionDate: rest.Time(u.EndedAt),
			DueDate: rest.Time(u.DueAt), FollowUpDate: rest.Time(u.FollowUpAt), FormKey: u.FormKey, ExternalFormReference: u.ExternalForm,
			CustomHeaders: json.RawMessage(u.Headers),
			UserTaskOrigin: rest.UserTaskOrigin{
				ElementID: u.ElementID, ElementKey: u.ElementKey, InstanceKey: u.InstanceKey, ProcessName: model.find(u.ProcessID).Name,
				DefinitionID: u.ProcessID, DefinitionVersion: u.Version, DefinitionKey: u.DefinitionKey, Tenant: tenant,
			},
		}
	})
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
	definition, err := q.ProcessDefinition(ctx, key)
	if err != nil {
		return nil, err
	}
	if !definition.HasStartForm {
		return nil, nil
	}
	return formOf(q.find.LatestForm(ctx, q.startFormID(ctx, key, definition.ID)))
}

// startFormID is empty if no start event of the process links a form.
func (q *Queries) startFormID(ctx context.Context, definition int64, process string) string {
	for _, n := range q.model(ctx, definition).find(process).Children {
		if n.XMLName.Local == "startEvent" && n.Form.ID != "" {
			return n.Form.ID
		}
	}
	return ""
}

func formOf(f ops.Form, err error) (*rest.Form, error) {
	if err != nil {
		return nil, statusOf(err)
	}
	return &rest.Form{Key: f.Key, ID: f.ID, Version: f.Version, Schema: f.Schema, Tenant: tenant}, nil
}

// modelNode is an element of a BPMN document, with what records do not carry.
type modelNode struct {
	XMLName xml.Name
	ID      string `xml:"id,attr"`
	Name    string `xml:"name,attr"`
	Form    struct {
		ID string `xml:"formId,attr"`
	} `xml:"extensionElements>formDefinition"`
	Children []modelNode `xml:",any"`
}

// model reads the document of a definition. It is empty if the document has no user task or form, is no XML in UTF-8, or
// has not reached the store yet.
func (q *Queries) model(ctx context.Context, definition int64) *modelNode {
	root := &modelNode{}
	if text, _ := q.ProcessDefinitionXML(ctx, definition); strings.Contains(text, "userTask") || strings.Contains(text, "formDefinition") {
		_ = xml.NewDecoder(strings.NewReader(text)).Decode(root)
	}
	return root
}

// find returns the element with an id; an empty one if there is none.
func (n *modelNode) find(id string) modelNode {
	if n.ID == id {
		return *n
	}
	for i := range n.Children {
		if found := n.Children[i].find(id); found.ID == id {
			return found
		}
	}
	return modelNode{}
}
