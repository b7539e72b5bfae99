package ops

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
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
	var c condition
	switch f.State {
	case "":
	case "ACTIVE":
		c.where("state = 0")
	case "INCIDENT":
		c.where("key IN (SELECT instance_key FROM incidents WHERE resolved_at = 0)")
	case "COMPLETED":
		c.where("state = 1")
	case "TERMINATED":
		c.where("state = 2")
	default:
		return List[Instance]{}, fmt.Errorf("%w: an instance's state is ACTIVE, INCIDENT, COMPLETED or TERMINATED, not %q", ErrFilter, f.State)
	}
	c.key("key", f.Key)
	c.equal("process_id", f.ProcessID)
	c.key("definition_key", f.DefinitionKey)
	c.key("version", int64(f.Version))
	if f.ParentKey != 0 {
		c.where("parent_key > 0 AND parent_key = ?", f.ParentKey) // as the index says it
	}
	if f.BusinessID != "" {
		c.where("business_id <> '' AND business_id = ?", f.BusinessID)
	}
	c.within("started_at", f.Started)
	c.within("ended_at", f.Ended)
	if f.Ended != (Period{}) {
		c.where("ended_at > 0")
	}
	if f.Key == 0 && f.ParentKey == 0 && f.BusinessID == "" {
		hasOwnIndex := f.ProcessID != "" || f.Ended != (Period{}) || cmp.Or(f.State, "COMPLETED") != "COMPLETED"
		isByStart := cmp.Or(p.Sort, instanceList.first) == instanceList.first
		if err := c.ofOwnInstances(ctx, s, isByStart && !hasOwnIndex); err != nil {
			return List[Instance]{}, err
		}
	}
	return list(ctx, s, instanceList, c, p)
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
