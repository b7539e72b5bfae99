package ops

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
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

// ClearTail empties a marked tail for the next [Store.Rewind]. It leaves any other store as it is.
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
func (s *Store) SavepointPartitions(ctx context.Context, backup int64) (partitions []int32, err error) {
	err = s.update(ctx, func(t *transaction) {
		partitions = nil
		for _, point := range readSavepoints(t, "backup = ?", backup) {
			partitions = append(partitions, point.partition)
		}
	})
	return partitions, err
}

// ErrOtherTail means that a rewind has begun to move a store's tail into another store than the given one.
var ErrOtherTail = errors.New("an earlier attempt has moved the tail into another store: name that one")

// IsTailNeeded reports whether a marked tail may have payments that no recovery has brought back. s must have all records of the
// archive. Which backup a restore began with does not matter: only a recovery that followed the tail's last record can have read it.
func (s *Store) IsTailNeeded(ctx context.Context, tail *Store) (bool, error) {
	mark, err := TailMark(ctx, tail)
	if err != nil {
		return false, err
	}
	var content string
	endTimes := map[int32]int64{}
	err = tail.update(ctx, func(t *transaction) {
		content = fingerprint(t)
		t.each("SELECT partition, timestamp FROM positions", nil, func(r row) error {
			var partition int32
			var timestamp int64
			err := r.Scan(&partition, &timestamp)
			endTimes[partition] = timestamp
			return err
		})
	})
	if err != nil || content == "" { // ClearTail was interrupted.
		return false, err
	}
	var points []savepoint
	isRecovered := false
	err = s.update(ctx, func(t *transaction) {
		points = readSavepoints(t, "backup > 0 ORDER BY backup")
		kinds := []any{string(contract.ActionRecover), string(contract.ActionSkipRecovery)}
		t.each("SELECT instance_key, started_at FROM actions WHERE state = 'DONE' AND kind IN (?, ?)", kinds, func(r row) error {
			var key, startedAt int64
			err := r.Scan(&key, &startedAt)
			// Only the times of one partition are ordered.
			isRecovered = isRecovered || startedAt > endTimes[record.PartitionOf(key)]
			return err
		})
	})
	if err != nil || isRecovered {
		return false, err
	}
	if slices.ContainsFunc(points, func(p savepoint) bool { return p.tail != "" && p.tail != content }) {
		return false, ErrOtherTail
	}
	// Savepoints expire no later than actions. Once all of those from before the restore are gone, its recovery may be gone too.
	hasExpired := len(points) > 0 && points[0].backup > mark
	return !hasExpired, nil
}
