package ops

import (
	"context"
	"slices"
)

// tailPartition is the partition of the savepoint that marks a store as a tail. No engine has it.
const tailPartition = 0

// MarkTail records that a store has the tail for the restore of a backup, and that [ClearTail] may empty it.
func MarkTail(ctx context.Context, tail *Store, backup int64) error {
	return tail.update(ctx, func(t *transaction) {
		t.exec("DELETE FROM savepoints WHERE partition = ?", tailPartition)
		t.exec(`INSERT INTO savepoints (partition, backup, position, timestamp, taken_at, highest_key, image) VALUES (?, ?, 0, 0, 0, 0, '')`,
			tailPartition, backup)
	})
}

// TailMark returns the backup of [MarkTail]; 0 if the store has no mark.
func TailMark(ctx context.Context, tail *Store) (backup int64, err error) {
	const query = "SELECT coalesce(max(backup), 0) FROM savepoints WHERE partition = ?"
	err = tail.one(ctx, query, []any{tailPartition}, func(r row) error { return r.Scan(&backup) })
	return backup, err
}

// ClearTail empties a marked tail for the next [Rewind]. It leaves any other store as it is.
func ClearTail(ctx context.Context, tail *Store) error {
	if mark, err := TailMark(ctx, tail); err != nil || mark == 0 {
		return err
	}
	var keys []int64
	err := tail.update(ctx, func(t *transaction) {
		deleteKeyed(t, progressTables, readKeys(t, "SELECT partition FROM positions"))
		for _, table := range entityTables {
			keys = append(keys, readKeys(t, "SELECT DISTINCT "+table.key+" FROM "+table.name)...)
		}
	})
	slices.Sort(keys)
	for some := range slices.Chunk(slices.Compact(keys), rewindStep) {
		if err != nil {
			break
		}
		none := map[int64]image{}
		for _, key := range some {
			none[key] = nil
		}
		err = tail.update(ctx, func(t *transaction) { replaceEntities(t, none) })
	}
	if err != nil {
		return err
	}
	return tail.update(ctx, func(t *transaction) { t.exec("DELETE FROM savepoints WHERE partition = ?", tailPartition) })
}

// SavepointPartitions lists the partitions of which a store has every record up to a backup's checkpoint.
func SavepointPartitions(ctx context.Context, s *Store, backup int64) (partitions []int32, err error) {
	err = s.update(ctx, func(t *transaction) {
		partitions = nil
		for _, point := range readSavepoints(t, "backup = ?", backup) {
			partitions = append(partitions, point.partition)
		}
	})
	return partitions, err
}
