package ops

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// ElementFilter says which element instances are wanted; empty fields want all.
type ElementFilter struct {
	// Key is that of an element instance.
	Key int64
	// InstanceKey is the process instance. Without it, and without a Key, only active elements are listed: those that ended
	// stand in the histories of instances.
	InstanceKey   int64
	DefinitionKey int64
	ProcessID     string
	ElementID     string
	Type          string
	State         string // ACTIVE, COMPLETED or TERMINATED
}

var elementList = listing[Element]{
	columns: "key, scope_key, element_id, type, started_at, instance_key, process_id, definition_key, " + incidentOfElement,
	table:   "elements", key: "key",
	sorts: map[string]order{"elementInstanceKey": {column: "key"}, "enteredAt": {column: "started_at"}, "elementId": {"element_id", true}}, first: "elementInstanceKey",
	scan: func(r row, e *Element) error {
		err := r.Scan(&e.Key, &e.ScopeKey, &e.ElementID, &e.Type, &e.EnteredAt, &e.InstanceKey, &e.ProcessID,
			&e.DefinitionKey, &e.IncidentKey)
		e.State, e.HasIncident = Active.String(), e.IncidentKey != 0
		return err
	},
}

// Elements lists element instances: all of one process instance, in the order in which they were entered, or the active ones of
// many, which are sorted by elementInstanceKey, enteredAt or elementId.
func (s *Store) Elements(ctx context.Context, f ElementFilter, p Page) (List[Element], error) {
	if f.InstanceKey == 0 && f.Key != 0 {
		owner, err := s.owner(ctx, f.Key)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return List[Element]{}, err
		}
		if f.InstanceKey = owner; owner == 0 {
			return List[Element]{Items: []Element{}}, nil
		}
	}
	if f.InstanceKey != 0 {
		return s.elementsOf(ctx, f, p)
	}
	if f.State != "" && f.State != Active.String() {
		return List[Element]{Items: []Element{}}, nil
	}
	var c condition
	c.key("definition_key", f.DefinitionKey)
	c.equal("process_id", f.ProcessID)
	c.equal("element_id", f.ElementID)
	c.equal("type", f.Type)
	return list(ctx, s, elementList, c, p)
}

// elementsOf lists those of one instance.
func (s *Store) elementsOf(ctx context.Context, f ElementFilter, p Page) (List[Element], error) {
	instance, err := s.Instance(ctx, f.InstanceKey)
	if errors.Is(err, ErrNotFound) {
		return List[Element]{Items: []Element{}}, nil
	}
	if err != nil {
		return List[Element]{}, err
	}
	stuck := map[int64]bool{}
	err = s.each(ctx, "SELECT element_key FROM incidents WHERE instance_key = ? AND resolved_at = 0", []any{instance.Key}, func(r row) error {
		var key int64
		err := r.Scan(&key)
		stuck[key] = true
		return err
	})
	var all []Element
	for _, step := range instance.Steps {
		e := Element{Step: step, InstanceKey: instance.Key, ProcessID: instance.ProcessID, DefinitionKey: instance.DefinitionKey, HasIncident: stuck[step.Key]}
		if wanted(f.Key, e.Key) && wanted(f.DefinitionKey, e.DefinitionKey) && wanted(f.ProcessID, e.ProcessID) && wanted(f.ElementID, e.ElementID) &&
			wanted(f.Type, e.Type) && wanted(f.State, e.State) {
			all = append(all, e)
		}
	}
	if err != nil {
		return List[Element]{}, err
	}
	list, err := pageOf(all, nil, p, func(e *Element) []any { return []any{e.EnteredAt, e.Key} })
	list.MoreThanTotal = list.MoreThanTotal || slices.ContainsFunc(instance.OmittedSteps, f.mayMatch)
	return list, err
}

// mayMatch reports whether the filter may select steps that a shortened history omits.
func (f ElementFilter) mayMatch(o OmittedSteps) bool {
	return f.Key == 0 && f.State != Active.String() && wanted(f.ElementID, o.ElementID) && wanted(f.Type, o.Type)
}

// wanted tells whether a value fits a filter; the zero filter fits all.
func wanted[T comparable](filter, value T) bool {
	var all T
	return filter == all || filter == value
}

// errNoInstance refuses a question that would have to read every instance.
var errNoInstance = fmt.Errorf("%w: filter the variables by process instance, scope or variable key", ErrFilter)

// partitionBits is how far the number of the partition stands up in a key: the rest counts up within it.
const partitionBits = 51

// ownerSearch is how many instances before a key are looked through for what the key names.
const ownerSearch = 20_000

// owner finds the process instance that an element instance, variable or job belongs to, or ErrNotFound. Keys of a partition
// count up, so it is an instance shortly before the key whose own things go beyond it.
func (s *Store) owner(ctx context.Context, key int64) (int64, error) {
	var active int64
	err := s.one(ctx, "SELECT instance_key FROM elements WHERE key = ?", []any{key}, func(r row) error { return r.Scan(&active) })
	if !errors.Is(err, ErrNotFound) {
		return active, err
	}
	var candidates []int64
	err = s.each(ctx, `SELECT instance_key FROM (SELECT instance_key, last_key FROM histories WHERE instance_key BETWEEN ? AND ? ORDER BY instance_key DESC LIMIT ?) AS near
		WHERE last_key >= ? ORDER BY instance_key DESC LIMIT 200`, []any{key >> partitionBits << partitionBits, key, ownerSearch, key}, func(r row) error {
		var instance int64
		err := r.Scan(&instance)
		candidates = append(candidates, instance)
		return err
	})
	for _, instance := range candidates {
		if instance == key {
			return instance, nil
		}
		events, failed := s.History(ctx, instance)
		if err = errors.Join(err, failed); err != nil {
			return 0, err
		}
		if slices.ContainsFunc(events, func(e Event) bool { return e.Key == key }) {
			return instance, nil
		}
	}
	if err != nil {
		return 0, err
	}
	return 0, ErrNotFound
}

// ProcessOf gives the process id of the instance that a key belongs to: its own, or one of something in it. ErrNotFound if none is known.
func (f Finder) ProcessOf(ctx context.Context, key int64) (id string, err error) {
	instance, err := f.store.owner(ctx, key)
	if err != nil {
		return "", err
	}
	return id, f.store.one(ctx, "SELECT process_id FROM instances WHERE key = ?", []any{instance}, func(r row) error { return r.Scan(&id) })
}

// VariableFilter says which variables are wanted; InstanceKey or Key must be given.
type VariableFilter struct {
	Key         int64
	InstanceKey int64
	ScopeKey    int64
	Name        string
	Value       string // as JSON text
}

// Variables lists the variables of an instance with the values that they have now, by scope and name. How they changed is in
// its History.
func (s *Store) Variables(ctx context.Context, f VariableFilter, p Page) (List[Variable], error) {
	instance := f.InstanceKey
	if instance == 0 {
		if f.Key == 0 && f.ScopeKey == 0 {
			return List[Variable]{}, errNoInstance
		}
		var err error
		if instance, err = s.owner(ctx, max(f.Key, f.ScopeKey)); errors.Is(err, ErrNotFound) {
			return List[Variable]{Items: []Variable{}}, nil
		} else if err != nil {
			return List[Variable]{}, err
		}
	}
	events, err := s.History(ctx, instance)
	if err != nil {
		return List[Variable]{}, err
	}
	value := canonicalJSON(f.Value)
	all := slices.DeleteFunc(variablesOf(events, instance), func(v Variable) bool {
		otherValue := value != "" && value != canonicalJSON(string(v.Value))
		return !wanted(f.Key, v.Key) || !wanted(f.ScopeKey, v.ScopeKey) || !wanted(f.Name, v.Name) || otherValue
	})
	return pageOf(all, nil, p, func(v *Variable) []any { return []any{v.ScopeKey, v.Name} })
}

// variablesOf gives the last value of each variable.
func variablesOf(events []Event, instance int64) []Variable {
	type place struct {
		scope int64
		name  string
	}
	at := map[place]int{}
	var all []Variable
	for _, e := range events {
		if e.Kind != Set {
			continue
		}
		v := Variable{Key: e.Key, InstanceKey: instance, ScopeKey: e.ScopeKey, ElementID: e.ElementID, Name: e.Name, Value: e.Value, ChangedAt: e.At}
		p := place{e.ScopeKey, e.Name}
		if i, known := at[p]; known {
			all[i] = v
			continue
		}
		at[p] = len(all)
		all = append(all, v)
	}
	slices.SortFunc(all, func(a, b Variable) int {
		if a.ScopeKey != b.ScopeKey {
			return int(min(1, max(-1, a.ScopeKey-b.ScopeKey)))
		}
		return strings.Compare(a.Name, b.Name)
	})
	return all
}
