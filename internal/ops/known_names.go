package ops

import (
	"context"
	"encoding/json"
	"slices"
)

const anyNamed = "SELECT EXISTS (SELECT 1 FROM json_each(?) AS wanted JOIN payment_names ON name = wanted.value)"

// namedOnServer has the same plan for any names, so PostgreSQL plans it once.
const namedOnServer = `SELECT wanted FROM json_array_elements_text(?::json) AS wanted
	WHERE (SELECT true FROM payment_names WHERE name = wanted ORDER BY instance_key LIMIT 1)`

// lacksNames reports whether the store certainly has no payment under these names. Each new payment asks for ids that are almost
// never there, and planning the whole query would cost several times as much as running it.
func (s *Store) lacksNames(ctx context.Context, names []string) (bool, error) {
	if slices.ContainsFunc(names, func(name string) bool { return storable(name) != name }) {
		return false, nil
	}
	if s.server {
		found, err := s.names.Read(ctx, names)
		return !found, err
	}
	list, _ := json.Marshal(names) // strings only
	found := false
	err := s.one(ctx, anyNamed, []any{string(list)}, func(r row) error { return r.Scan(&found) })
	return !found, err
}

// haveNames reports for each list whether a payment of any tenant has one of its names.
func (s *Store) haveNames(ctx context.Context, lists [][]string) ([]bool, error) {
	all, _ := json.Marshal(slices.Concat(lists...)) // strings only
	known := map[string]bool{}
	err := s.each(ctx, namedOnServer, []any{string(all)}, func(r row) error {
		var name string
		err := r.Scan(&name)
		known[name] = true
		return err
	})
	found := make([]bool, len(lists))
	for i, names := range lists {
		found[i] = slices.ContainsFunc(names, func(name string) bool { return known[name] })
	}
	return found, err
}
