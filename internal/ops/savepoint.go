package ops

import (
	"context"
	"maps"
	"slices"
	"time"
)

// A savepoint lets [Store.Rewind] take a partition back to a backup. Rows above its highest key are new, and a rewind deletes them. The
// rows of any other key get a before-image at their first change. A payment that begins and ends between two backups therefore costs
// nothing.
type savepoint struct {
	Progress
	partition          int32
	backup, highestKey int64
	// tail is the fingerprint of the store that has got the tail. It is set from the start of a rewind until the next record.
	tail string
}

// savepointLifetime is twice as long as `payhub init` keeps backups.
const savepointLifetime = 14 * 24 * time.Hour

// SetSavepoint records that the store has all records of a partition before a backup's checkpoint. It does nothing if the store is
// past the checkpoint, because the node that took it there has set the savepoint.
func (s *Store) SetSavepoint(ctx context.Context, partition int32, backup int64, checkpoint Progress) error {
	return s.update(ctx, func(t *transaction) {
		var at Progress
		const lock = "UPDATE positions SET position = position WHERE partition = ? RETURNING position, timestamp"
		t.each(lock, []any{partition}, func(r row) error { return r.Scan(&at.Position, &at.Timestamp) })
		if at.Position > checkpoint.Position {
			return
		}
		first, last := keyRange(partition)
		highest := first
		for _, table := range entityTables {
			query := "SELECT coalesce(max(" + table.key + "), 0) FROM " + table.name + " WHERE " + table.key + " BETWEEN ? AND ?"
			highest = slices.Max(append(readKeys(t, query, first, last), highest))
		}
		rows := readImages(t, partitionTables, []int64{int64(partition)})[int64(partition)]
		t.exec(`INSERT INTO savepoints (partition, backup, position, timestamp, taken_at, highest_key, image) VALUES (?, ?, ?, ?, ?, ?, ?)
			ON CONFLICT DO NOTHING`, partition, backup, at.Position, at.Timestamp, checkpoint.Timestamp, highest, t.encode(rows))
		// The restored cluster runs, although an idle partition has written nothing else.
		t.exec("UPDATE savepoints SET tail = '' WHERE partition = ? AND backup <> ?", partition, backup)
		forgetSavepoints(t, checkpoint.Timestamp-savepointLifetime.Milliseconds())
	})
}

// setEmptySavepoint gives a partition that was added after a backup a savepoint before its first record. It does nothing unless another
// partition has one for that backup.
func setEmptySavepoint(t *transaction, partition int32, backup int64) {
	beforeFirstKey, _ := keyRange(partition)
	t.exec(`INSERT INTO savepoints (partition, backup, position, timestamp, taken_at, highest_key, image, tail)
		SELECT CAST(? AS INTEGER), backup, 0, 0, taken_at, CAST(? AS BIGINT), '{}', tail FROM savepoints WHERE backup = ?
		ORDER BY savepoints.partition LIMIT 1 ON CONFLICT DO NOTHING`, partition, beforeFirstKey, backup)
}

// forgetSavepoints deletes the savepoints of the backups before a time.
func forgetSavepoints(t *transaction, before int64) {
	t.exec("DELETE FROM lost_actions WHERE changed_at < ?", before)
	for _, table := range []string{"before_images", "savepoints"} {
		t.exec("DELETE FROM "+table+" WHERE backup <= (SELECT max(backup) FROM savepoints WHERE taken_at < ?)", before)
	}
}

func readKeys(t *transaction, query string, args ...any) (keys []int64) {
	t.each(query, args, func(r row) error {
		keys = append(keys, 0)
		return r.Scan(&keys[len(keys)-1])
	})
	return keys
}

func readSavepoints(t *transaction, where string, args ...any) (all []savepoint) {
	t.each("SELECT partition, backup, position, timestamp, highest_key, tail FROM savepoints WHERE "+where, args, func(r row) error {
		var p savepoint
		err := r.Scan(&p.partition, &p.backup, &p.Position, &p.Timestamp, &p.highestKey, &p.tail)
		all = append(all, p)
		return err
	})
	return all
}

// keepImages must be called before the rows of some keys of a partition change.
func keepImages(t *transaction, partition int32, keys []int64) {
	latest := readSavepoints(t, "partition = ? ORDER BY backup DESC LIMIT 1", partition)
	if len(latest) == 0 {
		return
	}
	point := latest[0]
	if point.tail != "" {
		t.exec("UPDATE savepoints SET tail = '' WHERE partition = ?", partition)
	}
	needed := map[int64]bool{}
	for _, key := range keys {
		if key <= point.highestKey {
			needed[key] = true
		}
	}
	if len(needed) == 0 {
		return
	}
	kept := "SELECT key FROM before_images WHERE backup + 0 = ? AND key" + t.store.amongKeys() // "+ 0" rules out the other index.
	for _, key := range readKeys(t, kept, point.backup, t.encode(slices.Collect(maps.Keys(needed)))) {
		delete(needed, key)
	}
	for key, rows := range readImages(t, entityTables, slices.Collect(maps.Keys(needed))) {
		t.exec("INSERT INTO before_images (key, backup, image) VALUES (?, ?, ?) ON CONFLICT DO NOTHING", key, point.backup, t.encode(rows))
	}
}

// keys returns the keys whose rows in entityTables may change, some of them more than once.
func (c *Changes) keys() []int64 {
	keys := slices.Concat(
		keysOf(c.Instances), keysOf(c.Payments), keysOf(c.Elements), keysOf(c.Jobs), keysOf(c.Incidents), keysOf(c.Messages),
		keysOf(c.Subscriptions), keysOf(c.Timers), keysOf(c.Inbound), keysOf(c.Settlements), keysOf(c.Actions), keysOf(c.Batches),
		keysOf(c.Tasks.States),
	)
	for key, task := range c.Tasks.Attributes {
		keys = append(keys, key, task.InstanceKey)
	}
	for _, d := range c.Models.Deletions {
		keys = append(keys, d.Key)
	}
	for _, m := range c.Models.Migrations {
		keys = append(keys, m.Key)
	}
	for _, m := range c.Models.Correlations {
		keys = append(keys, m.InstanceKey)
	}
	return keys // Deployments and evaluations have new keys.
}

func keysOf[V any](m map[int64]V) []int64 { return slices.Collect(maps.Keys(m)) }
