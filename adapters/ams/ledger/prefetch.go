package ledger

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// readSet names the rows that a decision may read. The account of each hold is implied.
type readSet struct {
	References []ams.Reference `json:"references,omitempty"`
	Holds      []ams.Reference `json:"holds,omitempty"`
	Accounts   []ams.Account   `json:"accounts,omitempty"`
}

// readsOf returns what some requests may read together, or nil unless each has declared its reads.
func readsOf(requests []request) *readSet {
	var all readSet
	for _, r := range requests {
		if r.reads == nil {
			return nil
		}
		all.References = append(all.References, r.reads.References...)
		all.Holds = append(all.Holds, r.reads.Holds...)
		all.Accounts = append(all.Accounts, r.reads.Accounts...)
	}
	return &all
}

// prefetchQuery reads a readSet. It is one statement, so it sees one snapshot. Each LIMIT keeps the plan at an index lookup for each key.
const prefetchQuery = `WITH held AS (
	SELECT h.* FROM jsonb_array_elements_text($1::jsonb -> 'holds') AS k, LATERAL (SELECT * FROM holds WHERE reference = k LIMIT 1) AS h)
SELECT json_build_object(
	'known', (SELECT count((SELECT 1 FROM operations WHERE reference = k)) FROM jsonb_array_elements_text($1::jsonb -> 'references') AS k),
	'holds', (SELECT json_object_agg(reference, held) FROM held),
	'accounts', (SELECT json_object_agg(id, a)
		FROM (SELECT jsonb_array_elements_text($1::jsonb -> 'accounts') UNION ALL SELECT account FROM held) AS wanted (k),
		LATERAL (SELECT * FROM accounts WHERE id = k LIMIT 1) AS a))`

// prefetched is the result of prefetchQuery.
type prefetched struct {
	// Known counts the references that the books have already.
	Known    int
	Holds    map[ams.Reference]storedHold
	Accounts map[ams.Account]storedAccount

	unused map[ams.Reference]bool
}

// prefetch reads in one round trip what takes a snapshot several for each operation. It covers the usual case, in which all references
// are new, and all holds and accounts exist. Otherwise it returns nil.
func (w *writer) prefetch(reads *readSet) (*prefetched, error) {
	argument, err := json.Marshal(reads)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	var result []byte
	err = w.conn.QueryRowContext(ctx, prefetchQuery, string(argument)).Scan(&result)
	if hasState(err, "22") { // The server rejects a key. On a snapshot, only the operation with that key fails.
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	rows, err := fastjson.Decode[prefetched](result)
	if err != nil {
		return nil, err
	}
	if rows.Known > 0 || !hasAll(rows.Holds, reads.Holds) || !hasAll(rows.Accounts, reads.Accounts) {
		return nil, nil
	}
	rows.unused = map[ams.Reference]bool{}
	for _, reference := range reads.References {
		rows.unused[reference] = true
	}
	return &rows, nil
}

func hasAll[K comparable, V any](rows map[K]V, keys []K) bool {
	for _, key := range keys {
		if _, ok := rows[key]; !ok {
			return false
		}
	}
	return true
}

// declared returns a prefetched row. It fails for any other, because a further query would see another snapshot.
func declared[K ~string, V any](rows map[K]V, key K) (V, error) {
	row, ok := rows[key]
	if !ok {
		return row, fmt.Errorf("the operation reads %q, which it has not declared", key)
	}
	return row, nil
}
