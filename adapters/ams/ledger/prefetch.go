package ledger

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// readSet names the rows that a decision may read. A hold implies its account, or its operation if there is no such hold. A known
// reference implies its reversal, its account and the clearing account of its currency.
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

// prefetchQuery reads a readSet. It is one statement, so it sees one snapshot. Each subquery for one key keeps the plan at an index lookup.
const prefetchQuery = `WITH held AS MATERIALIZED (
	SELECT k, (SELECT h FROM holds h WHERE reference = k) AS h FROM jsonb_array_elements_text($1::jsonb -> 'holds') AS k),
known AS MATERIALIZED (
	SELECT k, (SELECT o FROM operations o WHERE reference = k) AS o
	FROM (SELECT jsonb_array_elements_text($1::jsonb -> 'references') UNION ALL SELECT k FROM held WHERE h IS NULL) AS wanted (k))
SELECT json_build_object(
	'operations', (SELECT json_object_agg(k, o) FROM known),
	'reversals', (SELECT json_object_agg(k, (SELECT reference FROM operations
		WHERE operation = 'reverse' AND code = '' AND account <> '' AND target = k)) FROM known WHERE o IS NOT NULL),
	'holds', (SELECT json_object_agg(k, h) FROM held),
	'accounts', (SELECT json_object_agg(k, (SELECT a FROM accounts a WHERE id = k)) FROM (
		SELECT jsonb_array_elements_text($1::jsonb -> 'accounts')
		UNION SELECT (h).account FROM held
		UNION SELECT unnest(ARRAY[(o).account, '` + clearing + `' || (o).currency]) FROM known WHERE o IS NOT NULL
	) AS wanted (k) WHERE k IS NOT NULL))`

// prefetched is the result of prefetchQuery. A nil row does not exist in the books.
type prefetched struct {
	Operations map[ams.Reference]*operationRow
	// Reversals has the reference that has reversed each of the operations that exist.
	Reversals map[ams.Reference]*ams.Reference
	Holds     map[ams.Reference]*storedHold
	Accounts  map[ams.Account]*storedAccount
}

// prefetch reads in one round trip what takes a snapshot several for each operation. It returns nil if a key is no valid text.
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
	if !hasAll(rows.Operations, reads.References) || !hasAll(rows.Holds, reads.Holds) || !hasAll(rows.Accounts, reads.Accounts) {
		return nil, nil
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
