package ops

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"slices"
)

// UserTask is a native user task. Times are ms since the epoch; a time or form key of 0 means none.
type UserTask struct {
	Key, InstanceKey, ElementKey, DefinitionKey int64
	ProcessID, ElementID                        string
	Version                                     int32
	State                                       string
	Assignee                                    string
	CandidateGroups, CandidateUsers             []string
	Priority                                    int32
	DueAt, FollowUpAt, CreatedAt, EndedAt       int64
	FormKey                                     int64
	ExternalForm                                string
	Headers                                     string // a JSON object
}

// Form is a deployed form.
type Form struct {
	Key     int64
	ID      string
	Version int32
	Schema  string
}

// TaskChanges is what a run of records changes about user tasks and forms.
type TaskChanges struct {
	// Attributes has the tasks whose attributes changed, and States those whose state did, by key. UserTask.State is not read.
	Attributes map[int64]*UserTask
	States     map[int64]string
	Forms      []Form
}

func (t *transaction) userTasks(c *TaskChanges) {
	for _, f := range c.Forms {
		t.exec("INSERT INTO forms (key, form_id, version, content) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING", f.Key, f.ID, f.Version, f.Schema)
	}
	for _, key := range slices.Sorted(maps.Keys(c.Attributes)) {
		u := c.Attributes[key]
		t.exec("DELETE FROM user_task_candidates WHERE instance_key = ? AND task_key = ?", u.InstanceKey, key)
		t.exec(`INSERT INTO user_tasks (`+userTaskList.columns+`, owner)
			VALUES (?, ?, ?, ?, ?, ?, ?, 'CREATED', ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, `+ownerOfPart("?")+`)
			ON CONFLICT (key) DO UPDATE SET definition_key = excluded.definition_key, process_id = excluded.process_id, version = excluded.version,
			element_id = excluded.element_id, assignee = excluded.assignee, candidate_groups = excluded.candidate_groups,
			candidate_users = excluded.candidate_users, priority = excluded.priority, due_at = excluded.due_at,
			follow_up_at = excluded.follow_up_at, ended_at = excluded.ended_at`,
			key, u.InstanceKey, u.ElementKey, u.DefinitionKey, u.ProcessID, u.Version, u.ElementID, u.Assignee, tagsText(u.CandidateGroups),
			tagsText(u.CandidateUsers), u.Priority, u.DueAt, u.FollowUpAt, u.FormKey, u.ExternalForm, u.Headers, u.CreatedAt, u.EndedAt,
			u.InstanceKey)
		t.candidates(u, "group", u.CandidateGroups)
		t.candidates(u, "user", u.CandidateUsers)
	}
	for _, key := range slices.Sorted(maps.Keys(c.States)) {
		t.exec("UPDATE user_tasks SET state = ? WHERE key = ?", c.States[key], key)
	}
}

func (t *transaction) candidates(u *UserTask, kind string, names []string) {
	for _, name := range names {
		t.exec("INSERT INTO user_task_candidates (task_key, instance_key, kind, name) VALUES (?, ?, ?, ?)", u.Key, u.InstanceKey, kind, indexable(name, 2))
	}
}

var userTaskList = listing[UserTask]{
	columns: "key, instance_key, element_key, definition_key, process_id, version, element_id, state, assignee, candidate_groups, candidate_users, " +
		"priority, due_at, follow_up_at, form_key, external_form, headers, created_at, ended_at",
	table: "user_tasks", key: "key", sorts: map[string]order{"userTaskKey": {column: "key"}}, first: "userTaskKey",
	groupings: []grouping{
		{
			column: sortedText("assignee"), sqlType: "TEXT", indexed: "1 = 1",
			fields: []string{"assignee"}, orders: []string{"userTaskKey", "completionDate"},
		},
		{
			column: sortedText(elementOf("definition_key", "element_id")), sqlType: "TEXT", indexed: "1 = 1",
			fields: []string{"name", "elementId", "processDefinitionId", "processDefinitionKey"}, orders: []string{"userTaskKey"},
		},
	},
	scan: func(r row, u *UserTask) error {
		var groups, users string
		err := r.Scan(&u.Key, &u.InstanceKey, &u.ElementKey, &u.DefinitionKey, &u.ProcessID, &u.Version, &u.ElementID, &u.State, &u.Assignee,
			&groups, &users, &u.Priority, &u.DueAt, &u.FollowUpAt, &u.FormKey, &u.ExternalForm, &u.Headers, &u.CreatedAt, &u.EndedAt)
		return errors.Join(err, readNames(groups, &u.CandidateGroups), readNames(users, &u.CandidateUsers))
	},
}

func readNames(text string, names *[]string) error {
	if *names = []string{}; text == "" {
		return nil
	}
	return json.Unmarshal([]byte(text), names)
}

func candidates(kind string) *sublist {
	return &sublist{"task_key", "user_task_candidates", "kind = '" + kind + "'"}
}

func taskName(o *outline, id string) any { return o.names[id] }

// optionalTime is a column with an index, which has the rows without a value between the others.
func optionalTime(column string) field {
	f := field{column: column, optional: true}
	for _, sign := range []string{" < 0", " > 0", " = 0"} {
		f.parts = append(f.parts, part{where: column + sign, sortedBy: column})
	}
	return f
}

var userTaskFields = fields{
	"userTaskKey": {column: "key"}, "state": {column: "state", is: texts}, "assignee": {column: "assignee", is: texts, masked: "assignee"},
	"priority": {column: "priority", none: "-1"}, "creationDate": {column: "created_at"},
	"completionDate": optionalTime("ended_at"), "dueDate": optionalTime("due_at"), "followUpDate": optionalTime("follow_up_at"),
	"elementId": {column: "element_id", is: texts}, "elementInstanceKey": {column: "element_key"},
	"processInstanceKey":  {column: "instance_key"},
	"processDefinitionId": {column: "process_id", is: texts}, "processDefinitionKey": {column: "definition_key"}, "tenantId": tenant,

	"name":                     {column: elementOf("definition_key", "element_id"), is: texts, model: taskName},
	"candidateGroup":           {column: "name", is: texts, masked: "candidateGroups", list: candidates("group")},
	"candidateUser":            {column: "name", is: texts, masked: "candidateUsers", list: candidates("user")},
	"processInstanceVariables": {is: texts, related: hasVariables("instance_key", "instance_key")},
	"localVariables":           {is: texts, related: hasVariables("instance_key", "element_key")},
}

// UserTasks lists the user tasks that match the terms.
func (f Finder) UserTasks(ctx context.Context, t Terms, p Page) (_ List[UserTask], err error) {
	if slices.ContainsFunc(t.All, excludesEndedTasks) {
		return find(ctx, f.store, openTasks(t, p), userTaskFields, t, p)
	}
	mayWalk := p.Sort == "completionDate" && !p.Ascending && t.areOnlyOn("completionDate", "state")
	if t, err = ownedTasks.narrow(ctx, f.store, t, mayWalk); err != nil {
		return List[UserTask]{}, err
	}
	return find(ctx, f.store, userTaskList, userTaskFields, t, p)
}

// openTasks lists the index user_tasks_open, which a cached plan uses only if the query has its condition.
func openTasks(t Terms, p Page) listing[UserTask] {
	query := "SELECT * FROM user_tasks WHERE state NOT IN ('COMPLETED', 'CANCELED')"
	if p.Sort != "creationDate" && !slices.ContainsFunc(t.All, namesKeys) {
		query += limitClause(math.MaxInt32) // Without it, a planner might search the index of the order, which has all tasks.
	}
	tasks := userTaskList
	tasks.table, tasks.groupings = "("+query+") AS user_tasks", nil
	return tasks
}

func excludesEndedTasks(t Term) bool {
	return t.Field == "state" && t.check(texts) == nil && !t.holds("COMPLETED") && !t.holds("CANCELED")
}

// Form finds a form by its key.
func (f Finder) Form(ctx context.Context, key int64) (Form, error) {
	return f.form(ctx, "key = ?", key)
}

// LatestForm finds the latest version of a form.
func (f Finder) LatestForm(ctx context.Context, id string) (Form, error) {
	return f.form(ctx, "form_id = ? ORDER BY version DESC LIMIT 1", id)
}

func (f Finder) form(ctx context.Context, where string, value any) (form Form, err error) {
	err = f.store.one(ctx, "SELECT key, form_id, version, content FROM forms WHERE "+where, []any{value}, func(r row) error {
		return r.Scan(&form.Key, &form.ID, &form.Version, &form.Schema)
	})
	return form, err
}
