package ops

import (
	"context"
	"errors"
	"maps"
	"slices"
)

// DefinitionFilter says which process definitions are wanted; empty fields want all.
type DefinitionFilter struct {
	Key       int64
	ProcessID string
	Version   int32
	// Latest wants the last version of each process only.
	Latest bool
}

const isLatestDefinition = "version = (SELECT max(newer.version) FROM definitions AS newer WHERE newer.process_id = definitions.process_id AND newer.deleted_at = 0)"

var definitionList = listing[Definition]{
	columns: `key, process_id, name, version, version_tag, resource_name, deployed_at, deleted_at, may_be_strict,
	(SELECT count(*) FROM instances WHERE state = 0 AND definition_key = definitions.key),
	(SELECT count(DISTINCT instance_key) FROM incidents WHERE resolved_at = 0 AND definition_key = definitions.key)`,
	table: "(SELECT * FROM definitions WHERE deleted_at = 0) AS definitions", key: "key",
	sorts: map[string]order{
		"processDefinitionId": {"process_id", true}, "processDefinitionKey": {column: "key"}, "version": {column: "version"}, "name": {"name", true}, "deployedAt": {column: "deployed_at"},
	},
	first: "processDefinitionKey",
	scan: func(r row, d *Definition) error {
		return r.Scan(&d.Key, &d.ProcessID, &d.Name, &d.Version, &d.VersionTag, &d.ResourceName, &d.DeployedAt, &d.DeletedAt,
			&d.MayBeStrict, &d.Active, &d.Incidents)
	},
}

// Definitions lists the deployed process definitions without their models. They are sorted by processDefinitionKey, processDefinitionId,
// version, name or deployedAt.
func (s *Store) Definitions(ctx context.Context, f DefinitionFilter, p Page) (List[Definition], error) {
	var c condition
	c.key("key", f.Key)
	c.equal("process_id", f.ProcessID)
	c.key("version", int64(f.Version))
	if f.Latest {
		c.where(isLatestDefinition)
	}
	return list(ctx, s, definitionList, c, p)
}

// Definition gives one process definition with its model, even a deleted one, or ErrNotFound.
func (s *Store) Definition(ctx context.Context, key int64) (d Definition, err error) {
	err = s.one(ctx, "SELECT "+definitionList.columns+" FROM definitions WHERE key = ?", []any{key}, func(r row) error { return definitionList.scan(r, &d) })
	if err != nil {
		return d, err
	}
	return d, s.one(ctx, "SELECT xml FROM definitions WHERE key = ?", []any{key}, func(r row) error { return r.Scan(&d.XML) })
}

// ElementCounts tells how often each element of a definition is active, waits for a person, and has ended, by element id.
func (s *Store) ElementCounts(ctx context.Context, definition int64) ([]ElementCount, error) {
	counts := map[string]*ElementCount{}
	at := func(id string) *ElementCount {
		if counts[id] == nil {
			counts[id] = &ElementCount{ElementID: id}
		}
		return counts[id]
	}
	var failed error
	for _, q := range []struct {
		text string
		set  func(c *ElementCount, a, b int64)
	}{
		{"SELECT element_id, count(*), 0 FROM elements WHERE definition_key = ? GROUP BY element_id", func(c *ElementCount, a, _ int64) { c.Active = a }},
		{"SELECT element_id, count(*), 0 FROM incidents WHERE resolved_at = 0 AND definition_key = ? GROUP BY element_id", func(c *ElementCount, a, _ int64) { c.Incidents = a }},
		{
			"SELECT element_id, CAST(sum(completed) AS BIGINT), CAST(sum(terminated) AS BIGINT) FROM element_counts WHERE definition_key = ? GROUP BY element_id",
			func(c *ElementCount, a, b int64) { c.Completed, c.Terminated = a, b },
		},
	} {
		failed = errors.Join(failed, s.each(ctx, q.text, []any{definition}, func(r row) error {
			var id string
			var a, b int64
			err := r.Scan(&id, &a, &b)
			q.set(at(id), a, b)
			return err
		}))
	}
	all := make([]ElementCount, 0, len(counts))
	for _, id := range slices.Sorted(maps.Keys(counts)) {
		all = append(all, *counts[id])
	}
	return all, failed
}
