package ops

import (
	"context"
	"encoding/json"
)

// The names of payments are very unevenly frequent. PostgreSQL therefore overestimates a list of them, and reads a whole table for a
// join. The queries here have one index lookup for each name, whatever the statistics are.

// withNames is a query for the rows of payment_names that have one of some names. Its parameter is a [nameList].
func (d database) withNames() string {
	if d.server {
		return `SELECT name, instance_key FROM json_array_elements_text(?::json) AS wanted,
			LATERAL (SELECT name, instance_key FROM payment_names WHERE name = wanted OFFSET 0) AS found`
	}
	return "SELECT name, instance_key FROM json_each(?) AS wanted CROSS JOIN payment_names ON name = wanted.value"
}

// keysWithNames is [database.withNames] for the keys alone.
func (d database) keysWithNames() string {
	return "SELECT instance_key FROM (" + d.withNames() + ") AS named"
}

// namesOfKeys is a query for the rows of payment_names that have one of some keys, and meet a condition on the name. Its first parameter
// is a JSON array of the keys. Given a plain list, PostgreSQL would read all rows of the name, and only then compare their keys.
func (d database) namesOfKeys(named string) string {
	if d.server {
		return `SELECT name, instance_key FROM json_array_elements_text(?::json) AS wanted,
			LATERAL (SELECT name, instance_key FROM payment_names WHERE instance_key = wanted::bigint AND ` + named + ` OFFSET 0) AS found`
	}
	return "SELECT name, instance_key FROM payment_names WHERE instance_key" + d.amongKeys() + " AND " + named
}

// amongResults is the condition that a column is in the result of a query, which runs first.
func (d database) amongResults(query string) string {
	if d.server {
		return " = ANY (ARRAY(" + query + "))"
	}
	return " IN (" + query + ")"
}

// nameList encodes names as they are stored.
func nameList(names []string) string {
	stored := make([]string, len(names))
	for i, name := range names {
		stored[i] = indexable(name, 1)
	}
	list, _ := json.Marshal(stored) // Strings always have a JSON form.
	return string(list)
}

// namesInUse returns those of some names that a payment of any tenant has.
func (s *Store) namesInUse(ctx context.Context, names []string) (used []string, err error) {
	if len(names) == 0 {
		return nil, nil
	}
	query := namedOnServer
	if !s.server {
		query = "SELECT value FROM json_each(?) AS wanted WHERE EXISTS (SELECT 1 FROM payment_names WHERE name = wanted.value)"
	}
	err = s.each(forAllTenants(ctx), query, []any{nameList(names)}, func(r row) error {
		used = append(used, "")
		return r.Scan(&used[len(used)-1])
	})
	return used, err
}
