package ops

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
)

// ActionProcess is the process id of the instances that actions of operators are.
const ActionProcess = contract.OperatorActionFlow

// Action is what an operator did, or wants to do.
type Action struct {
	InstanceKey int64                `json:"processInstanceKey,string"`
	State       contract.ActionState `json:"state"`
	ChangedAt   int64                `json:"changedAt"`
	contract.ActionRecord
}

// ActionChange is what is new about an action.
type ActionChange struct {
	// Variables are those of the root that make an action, JSON by name.
	Variables map[string]json.RawMessage
	// Ended says that the instance has ended.
	Ended     bool
	ChangedAt int64
}

// IsActionVariable tells whether a root variable of ActionProcess is part of its record.
func IsActionVariable(name string) bool {
	return slices.Contains([]string{
		contract.VarAction, contract.VarApproval, contract.VarActionResult, contract.VarActionSuspension, contract.VarActionCancellation,
	}, name)
}

// actions brings the rows of actions to what is known now.
func (t *transaction) actions(c *Changes) {
	for _, key := range slices.Sorted(maps.Keys(c.Actions)) {
		t.action(key, c.Actions[key])
	}
}

func (t *transaction) action(key int64, change *ActionChange) {
	known, text, ended := map[string]json.RawMessage{}, "", int64(0)
	t.each("SELECT record, ended FROM actions WHERE instance_key = ?", []any{key}, func(r row) error { return r.Scan(&text, &ended) })
	if text != "" {
		if err := json.Unmarshal([]byte(text), &known); err != nil {
			t.fail(err)
			return
		}
	}
	maps.Copy(known, change.Variables)
	whole, err := json.Marshal(known)
	if err != nil {
		t.fail(err)
		return
	}
	var record contract.ActionRecord
	if json.Unmarshal(whole, &record) != nil || record.Action.ID == "" {
		return // another shape than the contract's: not ours
	}
	if change.Ended {
		ended = 1
	}
	t.exec(`INSERT INTO actions (instance_key, id, kind, operator, state, started_at, changed_at, ended, record) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT (instance_key) DO UPDATE SET state = excluded.state, changed_at = excluded.changed_at, ended = excluded.ended, record = excluded.record`,
		key, record.Action.ID, string(record.Action.Kind), record.Action.By, string(record.State(ended > 0)), record.Action.At.UnixMilli(), change.ChangedAt, ended, string(whole))
	if change.Variables[contract.VarActionResult] != nil && record.Result != nil {
		t.noteAction(record, change.ChangedAt)
		t.signDay(record)
	}
	if text != "" {
		return
	}
	if tenant := record.Action.Tenant; tenant != "" {
		t.exec("INSERT INTO action_targets (name, instance_key) VALUES (?, ?) ON CONFLICT DO NOTHING", indexable(tenantTarget+tenant, 1), key)
	}
	for _, target := range record.Action.Targets {
		for _, name := range targetNames(target) {
			t.exec("INSERT INTO action_targets (name, instance_key) VALUES (?, ?) ON CONFLICT DO NOTHING", indexable(name, 1), key)
		}
	}
}

// targetNames are what actions about something are found by.
func targetNames(t contract.ActionTarget) (names []string) {
	if t.TransactionID != "" {
		names = append(names, t.TransactionID)
	}
	if t.Batch != "" {
		names = append(names, t.Batch)
	}
	if t.Message != "" {
		names = append(names, t.Message)
	}
	if t.Break != "" {
		names = append(names, t.Break)
	}
	if t.Statement != nil {
		names = append(names, t.Statement.Run)
	}
	for _, key := range []int64{t.Instance, t.Incident} {
		if key != 0 {
			names = append(names, strconv.FormatInt(key, 10))
		}
	}
	return names
}

// ActionFilter says which actions are wanted; empty fields want all.
type ActionFilter struct {
	// State and Kind are of flows/contract.
	State, Kind string
	// By is who did it.
	By string
	// Target is a transaction id, or the key of an instance, an incident or a message from outside.
	Target string
}

var actionList = listing[Action]{
	columns: "instance_key, state, changed_at, record", table: "actions", key: "instance_key",
	sorts: map[string]order{"at": {column: "started_at"}, "changedAt": {column: "changed_at"}}, first: "at",
	scan: func(r row, a *Action) error {
		var record string
		if err := r.Scan(&a.InstanceKey, &a.State, &a.ChangedAt, &record); err != nil {
			return err
		}
		return json.Unmarshal([]byte(record), &a.ActionRecord)
	},
}

// Actions lists what operators did, newest first. They are sorted by at or changedAt.
func (s *Store) Actions(ctx context.Context, f ActionFilter, p Page) (List[Action], error) {
	if f.State != "" && !slices.Contains(contract.ActionStates(), contract.ActionState(f.State)) {
		return List[Action]{}, fmt.Errorf("%w: an action's state is one of %v, not %q", ErrFilter, contract.ActionStates(), f.State)
	}
	if f.Kind != "" && !slices.Contains(contract.ActionKinds(), contract.ActionKind(f.Kind)) {
		return List[Action]{}, fmt.Errorf("%w: an action's kind is one of %v, not %q", ErrFilter, contract.ActionKinds(), f.Kind)
	}
	var c condition
	c.equal("state", f.State)
	c.equal("kind", f.Kind)
	c.equal("operator", f.By)
	if f.Target != "" {
		c.where("instance_key IN (SELECT instance_key FROM action_targets WHERE name = ?)", f.Target)
	}
	return list(ctx, s, actionList, c, p)
}
