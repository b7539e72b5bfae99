package ops

import (
	"context"
	"slices"
)

// anyNode is the partition of the heartbeat that every node writes. No engine has it.
const anyNode = 0

// Heartbeat records that a node uses the store, and that the store has all that some partitions had committed at a time. An idle
// partition has no record that could show this.
func (s *Store) Heartbeat(ctx context.Context, at int64, complete []int32) error {
	return s.update(ctx, func(t *transaction) {
		for _, partition := range append([]int32{anyNode}, slices.Sorted(slices.Values(complete))...) { // one order, so no deadlock
			t.exec("INSERT INTO heartbeats (partition, seen_at) VALUES (?, ?) ON CONFLICT (partition) DO UPDATE SET seen_at = excluded.seen_at",
				partition, at)
		}
	})
}

// CompleteUntil returns the time before which the store has all records of a partition; 0 if none is known.
func (s *Store) CompleteUntil(ctx context.Context, partition int32) (until int64, err error) {
	const query = `SELECT coalesce(max(at), 0) FROM (
		SELECT timestamp AS at FROM positions WHERE partition = ? UNION ALL SELECT seen_at FROM heartbeats WHERE partition = ?) AS times`
	err = s.one(ctx, query, []any{partition, partition}, func(r row) error { return r.Scan(&until) })
	return until, err
}

// LastUsed returns when a node last wrote records or a heartbeat; 0 if none has.
func (s *Store) LastUsed(ctx context.Context) (at int64, err error) {
	const query = "SELECT coalesce(max(at), 0) FROM (SELECT written_at AS at FROM positions UNION ALL SELECT seen_at FROM heartbeats) AS times"
	err = s.one(ctx, query, nil, func(r row) error { return r.Scan(&at) })
	return at, err
}
