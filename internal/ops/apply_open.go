package ops

import (
	"cmp"
	"maps"
	"slices"
)

// work writes open jobs, workers and incidents.
func (t *transaction) work(c *Changes) {
	for _, key := range slices.Sorted(maps.Keys(c.Jobs)) {
		j := c.Jobs[key]
		if j == nil {
			t.execRow("DELETE FROM jobs WHERE key = ?", 0, key)
			continue
		}
		// The time of creation stays as an earlier record told it.
		t.execRow(`INSERT INTO jobs (key, instance_key, element_key, definition_key, process_id, element_id, type, worker, retries,
			deadline, created_at, error, kind, listener_event)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (key) DO UPDATE SET
			worker = excluded.worker, retries = excluded.retries, deadline = excluded.deadline, error = excluded.error`, 1,
			key, j.InstanceKey, j.ElementKey, j.DefinitionKey, j.ProcessID, j.ElementID, indexable(j.Type, 2), j.Worker, j.Retries, j.Deadline, j.CreatedAt, j.Error, j.Kind, j.ListenerEvent)
	}
	for _, w := range slices.SortedFunc(maps.Keys(c.Workers), func(a, b JobWorker) int { return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Name, b.Name)) }) {
		t.execRow(`INSERT INTO workers (type, name, partition, last_seen) VALUES (?, ?, ?, ?)
			ON CONFLICT (type, name, partition) DO UPDATE SET last_seen = excluded.last_seen`, 3,
			indexable(w.Type, 2), indexable(w.Name, 2), c.Partition, c.Workers[w])
	}
	for _, key := range slices.Sorted(maps.Keys(c.Incidents)) {
		i := c.Incidents[key]
		if i.CreatedAt == 0 {
			t.exec("UPDATE incidents SET resolved_at = ? WHERE key = ?", i.ResolvedAt, key)
			continue
		}
		t.exec(`INSERT INTO incidents (key, instance_key, element_key, definition_key, process_id, element_id, job_key, error_type, error, created_at, resolved_at)
			VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING`,
			key, i.InstanceKey, i.ElementKey, i.DefinitionKey, i.ProcessID, i.ElementID, i.JobKey, i.ErrorType, i.Error, i.CreatedAt, i.ResolvedAt)
	}
}

// waiting writes what waits for something to come: messages, subscriptions and timers.
func (t *transaction) waiting(c *Changes) {
	for _, key := range slices.Sorted(maps.Keys(c.Messages)) {
		m := c.Messages[key]
		if m == nil {
			t.exec("DELETE FROM messages WHERE key = ?", key)
			continue
		}
		t.exec("INSERT INTO messages (key, name, correlation_key, message_id, published_at, deadline) VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
			key, m.Name, m.CorrelationKey, m.MessageID, m.PublishedAt, m.Deadline)
	}
	for _, key := range slices.Sorted(maps.Keys(c.Subscriptions)) {
		s := c.Subscriptions[key]
		if s == nil {
			t.exec("DELETE FROM subscriptions WHERE key = ?", key)
			continue
		}
		t.exec("INSERT INTO subscriptions (key, instance_key, element_key, process_id, element_id, name, correlation_key, created_at) VALUES (?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
			key, s.InstanceKey, s.ElementKey, s.ProcessID, s.ElementID, s.Name, s.CorrelationKey, s.CreatedAt)
	}
	for _, key := range slices.Sorted(maps.Keys(c.Timers)) {
		m := c.Timers[key]
		if m == nil {
			t.exec("DELETE FROM timers WHERE key = ?", key)
			continue
		}
		t.exec("INSERT INTO timers (key, instance_key, element_key, definition_key, element_id, due_at, repetitions) VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
			key, m.InstanceKey, m.ElementKey, m.DefinitionKey, m.ElementID, m.DueAt, m.Repetitions)
	}
}
