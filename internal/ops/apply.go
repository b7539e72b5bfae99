package ops

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// ErrMoved means that the store is not where the changes begin: another node has written meanwhile, or the database has lost
// commits. The caller reads Progress and brings what follows.
var ErrMoved = errors.New("operations store: its position has changed")

// Apply writes changes, and how far they go, in one transaction that is on disk when it returns.
func (s *Store) Apply(ctx context.Context, c *Changes) error {
	ctx, cancel := context.WithTimeout(ctx, writeTime)
	defer cancel()
	if err := s.ready(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	t, err := s.begin(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	t.claim(c)
	keepImages(t, c.Partition, c.keys())
	t.definitions(c)
	ended := t.payments(c) // it reads histories as they were
	t.batches(c)
	t.subjects(c)
	writeEvents(t, c)
	writeWebhookChanges(t, c)
	t.instances(c)
	t.adoptSettlements(c)
	t.elements(c)
	t.work(c)
	t.waiting(c)
	t.userTasks(&c.Tasks)
	t.models(&c.Models)
	told := t.settlements(c)
	for _, key := range slices.Sorted(maps.Keys(c.Inbound)) {
		if payment := t.inbound(key, c.Inbound[key]); payment != 0 {
			told = append(told, payment)
		}
	}
	restoreArchive(t, c.Archive)
	t.actions(c)
	t.late(told, ended)
	err = t.commit()
	switch {
	case errors.Is(err, errRepeated):
		return nil
	case err != nil && !errors.Is(err, ErrMoved):
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return err
}

// errRepeated means that an earlier try was committed although its answer was lost.
var errRepeated = errors.New("the changes are in the store already")

// claim makes sure that the changes follow what is there, and notes how far they go. At a server it keeps other nodes out of the
// partition until the end.
func (t *transaction) claim(c *Changes) {
	var have int64
	question := "SELECT position FROM positions WHERE partition = ?"
	if t.store.server {
		if c.tellsLate() { // it changes rows of other partitions: their writers wait, or are waited for
			if _, t.err = t.conn.ExecContext(t.ctx, "LOCK TABLE positions IN EXCLUSIVE MODE"); t.err != nil {
				return
			}
		}
		if _, t.err = t.conn.ExecContext(t.ctx, "INSERT INTO positions (partition, position, timestamp, written_at) VALUES ($1, 0, 0, 0) ON CONFLICT DO NOTHING", c.Partition); t.err != nil {
			return
		}
		question += " FOR UPDATE"
	}
	t.each(question, []any{c.Partition}, func(r row) error { return r.Scan(&have) })
	switch {
	case t.err != nil:
	case have == c.Progress.Position:
		t.err = errRepeated
	case have != c.After:
		t.err = fmt.Errorf("%w: to %d, and these changes follow %d", ErrMoved, have, c.After)
	}
	t.exec(`INSERT INTO positions (partition, position, timestamp, written_at) VALUES (?, ?, ?, ?) ON CONFLICT (partition) DO UPDATE SET
		position = excluded.position, timestamp = excluded.timestamp, written_at = excluded.written_at`,
		c.Partition, c.Progress.Position, c.Progress.Timestamp, time.Now().UnixMilli())
	if c.Topics != nil {
		t.topics(c.Partition, c.Topics)
	}
}

// instances writes instances and their histories, in the order of keys: neighbours share a page.
func (t *transaction) instances(c *Changes) {
	keys := slices.Sorted(maps.Keys(c.Instances))
	sizes := t.historySizes(c)
	for _, key := range keys {
		change := c.Instances[key]
		if i := change.New; i != nil {
			t.execRow(`INSERT INTO instances
				(key, process_id, version, definition_key, parent_key, parent_element_key, business_id, tags, state, started_at, ended_at,
				owner) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`, 0,
				key, indexable(i.ProcessID, 1), i.Version, i.DefinitionKey, i.ParentKey, i.ParentElementKey, indexable(i.BusinessID, 1),
				tagsText(i.Tags), int64(change.State), i.StartedAt, change.EndedAt, ownerOfNew(t, i, key))
		} else if change.State != Active {
			t.execRow("UPDATE instances SET state = ?, ended_at = ? WHERE key = ?", 0, int64(change.State), change.EndedAt, key)
		}
		if change.ForPayee {
			t.execRow("INSERT INTO payee_instances (instance_key) VALUES (?) ON CONFLICT DO NOTHING", 0, key)
		}
		t.history(key, change, sizes)
	}
}

func tagsText(tags []string) string {
	if len(tags) == 0 {
		return ""
	}
	text, err := json.Marshal(tags)
	if err != nil { // texts always have a JSON form
		return ""
	}
	return string(text)
}

// keyed reads the rows of many keys at once; the text ends with the column that holds them.
func (t *transaction) keyed(text string, keys []int64, visit func(row) error) {
	if len(keys) == 0 {
		return
	}
	slices.Sort(keys)
	list, err := json.Marshal(keys)
	if err != nil { // numbers always have a JSON form
		t.err = err
		return
	}
	t.each(text+t.store.amongKeys(), []any{string(list)}, visit)
}

// amongKeys is the condition that a column is in a JSON array of numbers.
func (d database) amongKeys() string {
	if d.server {
		return " = ANY (ARRAY(SELECT value::bigint FROM json_array_elements_text(?::json)))"
	}
	return " IN (SELECT value FROM json_each(?))"
}

// elements writes which elements are active, and counts those that ended.
func (t *transaction) elements(c *Changes) {
	for _, key := range slices.Sorted(maps.Keys(c.Elements)) {
		e := c.Elements[key]
		if e == nil {
			t.execRow("DELETE FROM elements WHERE key = ?", 0, key)
			continue
		}
		t.execRow(`INSERT INTO elements (key, instance_key, scope_key, process_id, definition_key, element_id, type, started_at)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`, 0,
			key, e.InstanceKey, e.ScopeKey, e.ProcessID, e.DefinitionKey, indexable(e.ElementID, 1), e.Type, e.EnteredAt)
	}
	for _, at := range slices.SortedFunc(maps.Keys(c.Ended), func(a, b DefinitionElement) int {
		return cmp.Or(cmp.Compare(a.DefinitionKey, b.DefinitionKey), cmp.Compare(a.ElementID, b.ElementID))
	}) {
		ends := c.Ended[at]
		t.execRow(`INSERT INTO element_counts (definition_key, element_id, partition, completed, terminated) VALUES (?, ?, ?, ?, ?)
			ON CONFLICT (definition_key, element_id, partition) DO UPDATE SET
			completed = element_counts.completed + excluded.completed, terminated = element_counts.terminated + excluded.terminated`, 3,
			at.DefinitionKey, indexable(at.ElementID, 1), c.Partition, ends.Completed, ends.Terminated)
	}
}

// definitions writes process definitions. Every partition is told of each; the one that gave the key writes it.
func (t *transaction) definitions(c *Changes) {
	for _, d := range c.Definitions {
		mayBeStrict := 0
		if d.MayBeStrict {
			mayBeStrict = 1
		}
		t.exec(`INSERT INTO definitions (key, process_id, name, version, version_tag, resource_name, deployed_at, xml, may_be_strict)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (key) DO NOTHING`,
			d.Key, d.ProcessID, d.Name, d.Version, d.VersionTag, d.ResourceName, d.DeployedAt, d.XML, mayBeStrict)
	}
}
