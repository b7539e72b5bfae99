package ops

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// InstanceFilter says which instances are wanted; empty fields want all.
type InstanceFilter struct {
	// State is ACTIVE, COMPLETED, TERMINATED, or INCIDENT: running and stuck.
	State string
	// ProcessID is the id of the process in its model, DefinitionKey one version of it.
	ProcessID     string
	DefinitionKey int64
	Version       int32
	Key           int64
	// ParentKey is the instance whose call activity started it.
	ParentKey  int64
	BusinessID string
	// Started and Ended bound the times.
	Started, Ended Period
}

var instanceList = listing[Instance]{
	columns: `key, process_id, version, definition_key, parent_key, parent_element_key, business_id, tags, state, started_at, ended_at,
	EXISTS (SELECT 1 FROM incidents WHERE instance_key = instances.key AND resolved_at = 0)`,
	table: "instances", key: "key",
	sorts: map[string]order{
		"startedAt": {column: "started_at"}, "endedAt": {column: "ended_at"}, "processInstanceKey": {column: "key"}, "processDefinitionId": {"process_id", true},
		"processDefinitionVersion": {column: "version"}, "processDefinitionKey": {column: "definition_key"}, "state": {column: "state"},
	},
	first: "startedAt",
	scan: func(r row, i *Instance) error {
		var tags string
		err := r.Scan(&i.Key, &i.ProcessID, &i.Version, &i.DefinitionKey, &i.ParentKey, &i.ParentElementKey, &i.BusinessID, &tags, &i.State, &i.StartedAt, &i.EndedAt, &i.HasIncident)
		if err == nil && tags != "" {
			err = json.Unmarshal([]byte(tags), &i.Tags)
		}
		return err
	},
}

// Instances lists process instances without their steps. They are sorted by startedAt, endedAt, processInstanceKey,
// processDefinitionId, processDefinitionVersion, processDefinitionKey or state.
func (s *Store) Instances(ctx context.Context, f InstanceFilter, p Page) (List[Instance], error) {
	if _, err := instanceList.order(p); err != nil {
		return List[Instance]{}, err
	}
	if p.Sort == "" || p.Sort == instanceList.first {
		p.Sort = "startDate"
	}
	terms := []Term{
		{"processInstanceKey", Equal, []any{f.Key}},
		{"parentProcessInstanceKey", Equal, []any{f.ParentKey}},
		{"processDefinitionId", Equal, []any{f.ProcessID}},
		{"processDefinitionKey", Equal, []any{f.DefinitionKey}},
		{"processDefinitionVersion", Equal, []any{int64(f.Version)}},
		{"businessId", Equal, []any{f.BusinessID}},
		{"startDate", GreaterOrEqual, []any{f.Started.From}},
		{"startDate", Less, []any{f.Started.To}},
	}
	if f.Ended != (Period{}) {
		terms = append(terms, Term{"endDate", GreaterOrEqual, []any{max(f.Ended.From, 1)}}, Term{"endDate", Less, []any{f.Ended.To}})
	}
	switch f.State {
	case "", "ACTIVE", "COMPLETED", "TERMINATED":
		terms = append(terms, Term{"state", Equal, []any{f.State}})
	case "INCIDENT":
		terms = append(terms, Term{"hasIncident", Equal, []any{true}})
	default:
		return List[Instance]{}, fmt.Errorf("%w: an instance's state is ACTIVE, INCIDENT, COMPLETED or TERMINATED, not %q", ErrFilter, f.State)
	}
	terms = slices.DeleteFunc(terms, func(t Term) bool { return t.Values[0] == "" || t.Values[0] == int64(0) })
	return s.findInstances(ctx, listedInstanceFields, Terms{All: terms}, p)
}

// listedInstanceFields has endedAt, which sorts the active instances first. endDate sorts them last.
var listedInstanceFields = instanceColumns.with(fields{"endedAt": {column: "ended_at", parts: partsByEnd}})

// versionFields are equal for all instances of a version of a flow.
var versionFields = []string{"processDefinitionKey", "processDefinitionVersion", "processDefinitionName", "processDefinitionVersionTag"}

var (
	activeInstances = part{where: "state = 0", isOpenWork: true}
	partsByEnd      = []part{{where: "ended_at > 0", sortedBy: "ended_at"}, {where: "state = 0 AND ended_at = 0", isOpenWork: true}}

	instanceGroupings = []grouping{
		{
			column: "definition_key", sqlType: "BIGINT", fields: append([]string{"processDefinitionId"}, versionFields...),
			orders: []string{"processInstanceKey", "startDate"}, indexed: "state <> 0", rest: []part{activeInstances},
		},
		{
			column: "business_id", sqlType: "TEXT", fields: []string{"businessId"},
			indexed: "business_id <> ''", rest: []part{{where: "business_id = ''"}},
		},
	}
)

func (s *Store) findInstances(ctx context.Context, f fields, t Terms, p Page) (List[Instance], error) {
	l, isByStart := instanceList, p.Sort == "startDate"
	if !isByStart || slices.ContainsFunc(versionFields, t.mentions) { // Otherwise, instances_process serves a filter by the flow.
		l.groupings = instanceGroupings
	}
	t, err := ownedInstances.narrow(ctx, s, t, isByStart && t.areOnlyOn("startDate"))
	if err != nil {
		return List[Instance]{}, err
	}
	return find(ctx, s, l, f, t, p)
}

// Instance gives one process instance with its steps, or ErrNotFound.
func (s *Store) Instance(ctx context.Context, key int64) (i Instance, err error) {
	err = s.one(ctx, "SELECT "+instanceList.columns+" FROM instances WHERE key = ?", []any{key}, func(r row) error { return instanceList.scan(r, &i) })
	if err != nil {
		return i, err
	}
	events, err := s.History(ctx, key)
	i.Steps, i.OmittedSteps = stepsOf(events), omittedSteps(events)
	return i, err
}

// History gives all that happened in an instance, oldest first: what a timeline and a step slider show. It is empty for an
// instance that is not known.
func (s *Store) History(ctx context.Context, instance int64) ([]Event, error) {
	const query = "SELECT " + wholeHistory + " FROM histories WHERE instance_key = ?"
	var text string
	err := s.one(ctx, query, []any{instance}, func(r row) error { return r.Scan((*historyText)(&text)) })
	if errors.Is(err, ErrNotFound) {
		err = nil
	}
	return readHistory(text, instance), err
}
