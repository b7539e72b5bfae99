package ops

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
)

// TransfersByID returns the payments and requests that have one of some transaction ids, oldest first and without their steps.
func TransfersByID(ctx context.Context, s *Store, ids ...string) ([]Transfer, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	if lacks, err := lacksNames(ctx, s, ids); lacks || err != nil {
		return nil, err
	}
	var args []any
	for _, id := range ids {
		args = append(args, id)
	}
	among := "IN (?" + strings.Repeat(", ?", len(ids)-1) + ")"
	condition := "instance_key IN (SELECT instance_key FROM payment_names WHERE name " + among + ") AND transaction_id " + among
	return s.transfersWhere(ctx, condition+" ORDER BY started_at, instance_key", append(args, args...))
}

const anyNamed = "SELECT EXISTS (SELECT 1 FROM json_each(?) AS wanted JOIN payment_names ON name = wanted.value)"

// anyNamedOnServer has the same plan for any names, so PostgreSQL plans it once.
const anyNamedOnServer = `SELECT count((SELECT 1 FROM payment_names WHERE name = wanted ORDER BY instance_key LIMIT 1)) > 0
	FROM json_array_elements_text(?::json) AS wanted`

// lacksNames reports whether the store certainly has no payment under these names. Each new payment asks for ids that are almost
// never there, and planning the whole query would cost several times as much as running it.
func lacksNames(ctx context.Context, s *Store, names []string) (bool, error) {
	if slices.ContainsFunc(names, func(name string) bool { return storable(name) != name }) {
		return false, nil
	}
	list, _ := json.Marshal(names) // strings only
	query, found := anyNamed, false
	if s.server {
		query = anyNamedOnServer
	}
	err := s.one(ctx, query, []any{string(list)}, func(r row) error { return r.Scan(&found) })
	return !found, err
}

// RefundsOf returns the payments with legs that refund a payment, oldest first and without their steps.
func RefundsOf(ctx context.Context, s *Store, transactionID string) (refunds []Transfer, err error) {
	const condition = "instance_key IN (SELECT instance_key FROM payment_names WHERE name = ?) ORDER BY started_at, instance_key"
	named, err := s.transfersWhere(ctx, condition, []any{transactionID})
	for _, t := range named {
		if drawsOnPayment(&t, transactionID) {
			refunds = append(refunds, t)
		}
	}
	return refunds, err
}

// TransfersChangedAfter returns the next payments and requests in the order of their last change, without their steps. changedAt and
// instance are those of the last row of the previous page.
func TransfersChangedAfter(ctx context.Context, s *Store, changedAt, instance int64, limit int) ([]Transfer, error) {
	const condition = "changed_at >= ? AND (changed_at > ? OR instance_key > ?) ORDER BY changed_at, instance_key LIMIT ?"
	return s.transfersWhere(ctx, condition, []any{changedAt, changedAt, instance, limit})
}

func (s *Store) transfersWhere(ctx context.Context, condition string, args []any) (found []Transfer, err error) {
	err = s.each(ctx, "SELECT "+transferList.columns+" FROM payments WHERE "+condition, args, func(r row) error {
		var t Transfer
		err := transferList.scan(r, &t)
		found = append(found, t)
		return err
	})
	if err != nil {
		return nil, err
	}
	return found, nil
}
