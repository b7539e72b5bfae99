package ops

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// ErrNoSavepoint means that a store cannot be rewound to a backup, and must be rebuilt.
var ErrNoSavepoint = errors.New("the operations store has no savepoint for this backup")

// rewindStep is how many keys a rewind handles in one transaction.
const rewindStep = 500

// Rewind takes the store of a stopped cluster back to a backup. ends has the backup's last position in each partition.
//
// It first fills the empty store tail with what a recovery reads: all that has changed since the backup, the payments that those
// changes refer to, and the deployed models. Its work does not depend on the older history. If it is interrupted, call it again with the
// same stores.
func (s *Store) Rewind(ctx context.Context, tail *Store, backup int64, ends map[int32]int64) error {
	r := &rewind{store: s, tail: tail}
	if err := r.plan(ctx, backup, ends); err != nil {
		return err
	}
	if err := r.saveTail(ctx); err != nil {
		return err
	}
	for _, point := range r.points {
		if err := r.eachChanged(ctx, point, func(keys []int64) error { return r.undo(ctx, point, keys) }); err != nil {
			return err
		}
	}
	if err := s.migrateRows(ctx); err != nil { // An earlier release may have written the rows that have come back.
		return err
	}
	return r.update(ctx, r.finish)
}

type rewind struct {
	store, tail *Store
	points      []savepoint
	// partitions and fingerprint are those of the store when the rewind began.
	partitions  []int64
	fingerprint string
	// added has the store's partitions that the backup lacks.
	added []int64
}

// fingerprint identifies the records that a store has. It is empty if there are none.
func fingerprint(t *transaction) (text string) {
	const query = "SELECT partition || ':' || position || '@' || timestamp FROM positions ORDER BY partition"
	t.each(query, nil, func(r row) error {
		var part string
		err := r.Scan(&part)
		text += part + " "
		return err
	})
	return text
}

// update runs a transaction in the store, unless a node has written to it meanwhile.
func (r *rewind) update(ctx context.Context, write func(*transaction)) error {
	moved := false
	err := r.store.update(ctx, func(t *transaction) {
		if moved = fingerprint(t) != r.fingerprint; !moved {
			write(t)
		}
	})
	if err == nil && moved {
		return errors.New("a node still writes to the operations store: shut the old cluster down")
	}
	return err
}

// plan finds the savepoints. A partition needs none if the store has not got past the backup there.
func (r *rewind) plan(ctx context.Context, backup int64, ends map[int32]int64) error {
	var problem error
	err := r.store.update(ctx, func(t *transaction) {
		r.fingerprint, r.partitions = fingerprint(t), readKeys(t, "SELECT partition FROM positions")
		r.added = nil
		for _, partition := range r.partitions {
			if _, inBackup := ends[int32(partition)]; !inBackup {
				r.added = append(r.added, partition)
				setEmptySavepoint(t, int32(partition), backup)
			}
		}
		r.points = readSavepoints(t, "backup = ? ORDER BY partition", backup)
		const query = `SELECT p.partition, p.position, coalesce(e.through, 0), coalesce(e.gap, 0)
			FROM positions p LEFT JOIN event_partitions e ON e.partition = p.partition`
		t.each(query, nil, func(row row) error {
			var partition int32
			var position, through, gap int64
			err := row.Scan(&partition, &position, &through, &gap)
			i := slices.IndexFunc(r.points, func(p savepoint) bool { return p.partition == partition })
			switch {
			case i < 0 && position <= ends[partition]:
			case i < 0 || r.points[i].Position > ends[partition]:
				problem = fmt.Errorf("%w in partition %d", ErrNoSavepoint, partition)
			case position > r.points[i].Position && through != position, gap > r.points[i].Position:
				problem = fmt.Errorf("%w: after the backup, partition %d has missed records or was written by an earlier release",
					ErrNoSavepoint, partition)
			}
			return err
		})
		if others := readSavepoints(t, "tail <> '' AND backup <> ?", backup); len(others) > 0 {
			problem = fmt.Errorf("%w: it was just rewound to backup %d", ErrNoSavepoint, others[0].backup)
		}
	})
	if err == nil && len(r.points) == 0 {
		return ErrNoSavepoint
	}
	return errors.Join(err, problem)
}

// eachChanged visits the keys of a partition that have changed since a savepoint, in ascending order.
func (r *rewind) eachChanged(ctx context.Context, point savepoint, visit func(keys []int64) error) error {
	for after, last := keyRange(point.partition); ; {
		var keys []int64
		err := r.update(ctx, func(t *transaction) {
			const older = "SELECT DISTINCT key FROM before_images WHERE backup >= ? AND key > ? AND key <= ? ORDER BY key LIMIT ?"
			keys = readKeys(t, older, point.backup, after, point.highestKey, rewindStep)
			for _, table := range entityTables {
				newer := fmt.Sprintf("SELECT DISTINCT %s FROM %s WHERE %[1]s > ? AND %[1]s <= ? ORDER BY %[1]s LIMIT ?", table.key, table.name)
				keys = append(keys, readKeys(t, newer, max(after, point.highestKey), last, rewindStep)...)
			}
		})
		if err != nil || len(keys) == 0 {
			return err
		}
		slices.Sort(keys)
		keys = slices.Compact(keys)
		keys = slices.Clip(keys[:min(len(keys), rewindStep)])
		after = keys[len(keys)-1]
		if err := visit(keys); err != nil {
			return err
		}
	}
}

// undo gives keys the rows that they had at a savepoint, which are in their first image after it. It is idempotent.
func (r *rewind) undo(ctx context.Context, point savepoint, keys []int64) error {
	return r.update(ctx, func(t *transaction) {
		images := map[int64]image{}
		for _, key := range keys {
			images[key] = nil
		}
		const query = "SELECT key, image FROM before_images WHERE backup >= ? AND key BETWEEN ? AND ? ORDER BY backup DESC"
		t.each(query, []any{point.backup, keys[0], min(keys[len(keys)-1], point.highestKey)}, func(r row) error {
			var key int64
			var text string
			err := r.Scan(&key, &text)
			if err == nil {
				images[key], err = parseImage(text)
			}
			return err
		})
		replaceEntities(t, images)
	})
}

// addedPartitionTables have what is left of a partition that was rewound to its beginning. The restored cluster may lack it.
var addedPartitionTables = slices.Concat(progressTables, []keyedTable{{"event_partitions", "partition"}, {"savepoints", "partition"}})

// finish moves the positions back. Until then, a restored cluster rejects the store as that of another log.
func (r *rewind) finish(t *transaction) {
	backup := r.points[0].backup
	for _, p := range r.points {
		var rows image
		t.each("SELECT image FROM savepoints WHERE partition = ? AND backup = ?", []any{p.partition, backup}, func(r row) error {
			var text string
			err := r.Scan(&text)
			if err == nil {
				rows, err = parseImage(text)
			}
			return err
		})
		deleteKeyed(t, partitionTables, []int64{int64(p.partition)})
		rows.insert(t)
		t.exec("UPDATE positions SET position = ?, timestamp = ? WHERE partition = ?", p.Position, p.Timestamp, p.partition)
		t.exec("UPDATE event_partitions SET through = ? WHERE partition = ?", p.Position, p.partition)
		t.exec("DELETE FROM event_blocks WHERE partition = ? AND position > ?", p.partition, p.Position)
		t.exec("DELETE FROM event_topics WHERE partition = ? AND position > ?", p.partition, p.Position)
	}
	deleteKeyed(t, addedPartitionTables, r.added)
	// Webhooks keep their delivery log, and so skip the events that they read again. They repair their own cursors, but one that names
	// a removed partition could wait for it for ever.
	if len(r.added) > 0 {
		t.exec("UPDATE webhook_cursors SET next = ''")
	}
	const takenAt = "(SELECT min(taken_at) FROM savepoints WHERE backup = ?)"
	// Later reconciliations stay, but the restored log lacks their copies and their entries in the exception queue.
	t.exec("UPDATE reconciliations SET archived = 0 WHERE created_at >= "+takenAt, backup)
	t.exec(`UPDATE break_cases SET inbox_key = '' WHERE state = 'OPEN' AND inbox_key <> ''
		AND NOT EXISTS (SELECT 1 FROM inbound WHERE inbound.key = break_cases.inbox_key)`)
	// Another partition may have reported a late result before its own savepoint, but after the payment's.
	const late = `SELECT DISTINCT key FROM before_images AS b WHERE backup >= ? AND (
		EXISTS (SELECT 1 FROM settlements WHERE payment_key = b.key)
		OR EXISTS (SELECT 1 FROM inbound WHERE payment_key > 0 AND payment_key = b.key))`
	for _, key := range readKeys(t, late, backup) {
		t.after(key)
	}
	t.exec("DELETE FROM before_images WHERE backup >= ?", backup)
	t.exec("DELETE FROM savepoints WHERE backup > ?", backup)
}
