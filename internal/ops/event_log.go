package ops

import "context"

// EventLog is the stored form of the event feed: for each partition, the changes of its payments in the order of the log.
// It shows nothing to a context that is limited to tenants, because a block has the events of all of them.
type EventLog struct{ store *Store }

// NewEventLog returns the event log of a store.
func NewEventLog(s *Store) EventLog { return EventLog{s} }

// EventRange says which events the store has of one partition.
type EventRange struct {
	Partition int32
	// Deleted is the last event that the retention has deleted, and Last is the position of the newest event. Either may be zero.
	Deleted Progress
	Last    int64
	// Stored is the last record that the store has seen.
	Stored Progress
	// Epoch changes whenever the store continues without some records.
	Epoch int64
}

// Ranges lists the partitions in order.
func (l EventLog) Ranges(ctx context.Context) (ranges []EventRange, err error) {
	const query = `SELECT p.partition, p.position, p.timestamp, coalesce(e.deleted_position, 0), coalesce(e.deleted_timestamp, 0),
		coalesce(e.gap, 0) + coalesce(c.missing, 0), coalesce((SELECT max(b.position) FROM event_blocks b WHERE b.partition = p.partition), 0)
		FROM positions p LEFT JOIN event_partitions e ON e.partition = p.partition LEFT JOIN chains c ON c.partition = p.partition
		ORDER BY p.partition`
	err = l.store.eachShared(ctx, query, nil, func(r row) error {
		var e EventRange
		err := r.Scan(&e.Partition, &e.Stored.Position, &e.Stored.Timestamp, &e.Deleted.Position, &e.Deleted.Timestamp, &e.Epoch, &e.Last)
		ranges = append(ranges, e)
		return err
	})
	return ranges, err
}

// Blocks returns the first blocks of a partition that end at a position or later.
func (l EventLog) Blocks(ctx context.Context, partition int32, from int64, limit int) (blocks []EventBlock, err error) {
	const query = "SELECT events FROM event_blocks WHERE partition = ? AND position >= ? ORDER BY position LIMIT ?"
	return l.blocks(ctx, query, partition, from, limit)
}

func (l EventLog) blocks(ctx context.Context, query string, args ...any) (blocks []EventBlock, err error) {
	err = l.store.eachShared(ctx, query, args, func(r row) error {
		block := EventBlock{decoder: l.store.blocks.decoder}
		err := r.Scan(&block.frame)
		blocks = append(blocks, block)
		return err
	})
	return blocks, err
}

// EndBefore returns the end of a partition's last block from before a time in ms since the epoch; zero if there is none.
func (l EventLog) EndBefore(ctx context.Context, partition int32, at int64) (end Progress, err error) {
	const query = `SELECT position, timestamp FROM event_blocks WHERE partition = ? AND timestamp < ?
		ORDER BY timestamp DESC, position DESC LIMIT 1`
	err = l.store.eachShared(ctx, query, []any{partition, at}, func(r row) error { return r.Scan(&end.Position, &end.Timestamp) })
	return end, err
}

// NoteGap changes a partition's epoch, because the store will never get some records up to a position. It is idempotent.
func (l EventLog) NoteGap(ctx context.Context, partition int32, position int64) error {
	return l.store.update(ctx, func(t *transaction) {
		t.exec("UPDATE event_partitions SET gap = ? WHERE partition = ?", position, partition)
	})
}

// forget deletes some of the blocks that ended before a time, and counts them.
func (l EventLog) forget(ctx context.Context, before int64) (n int, err error) {
	ranges, err := l.Ranges(ctx)
	if err != nil {
		return 0, err
	}
	const expired = "SELECT position, timestamp FROM event_blocks WHERE partition = ? AND timestamp < ? ORDER BY timestamp, position LIMIT ?"
	for _, of := range ranges {
		var end Progress
		err := l.store.each(ctx, expired, []any{of.Partition, before, retentionStep}, func(r row) error {
			n++
			return r.Scan(&end.Position, &end.Timestamp)
		})
		if err == nil && end.Position > 0 {
			err = l.store.update(ctx, func(t *transaction) {
				t.exec("UPDATE event_partitions SET deleted_position = ?, deleted_timestamp = ? WHERE partition = ? AND deleted_position < ?",
					end.Position, end.Timestamp, of.Partition, end.Position)
				t.exec("DELETE FROM event_blocks WHERE partition = ? AND position <= ?", of.Partition, end.Position)
				t.exec("DELETE FROM event_topics WHERE partition = ? AND position <= ?", of.Partition, end.Position)
			})
		}
		if err != nil {
			return n, err
		}
	}
	return n, nil
}
