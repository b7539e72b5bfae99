package logarchive

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/record"
)

// Entry is a verified entry of the log.
type Entry struct {
	Mark
	Coded []byte
	Batch *record.Batch
}

// BreakError means that a partition's archive cannot be followed to its head.
type BreakError struct {
	Partition int32
	// LastGood is the time of the last entry before the break; 0 if there is none.
	LastGood int64
	Reason   string
}

// Error names the last good time.
func (e *BreakError) Error() string {
	if e.LastGood == 0 {
		return fmt.Sprintf("the archive of partition %d is unusable: %s", e.Partition, e.Reason)
	}
	return fmt.Sprintf("the archive of partition %d is good only until %s: %s", e.Partition, FormatTime(e.LastGood), e.Reason)
}

// FormatTime writes ms since the epoch in UTC.
func FormatTime(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z") }

// ErrStop lets a visitor end a [Read] early, without an error.
var ErrStop = errors.New("stop reading")

// Read visits the entries after one, up to the head. With a hash, after must be on the archive's chain. With only a position, reading
// begins at the entry that has it, or at the oldest later one. Errors: *BreakError, and those of the store, the keys and visit.
func Read(ctx context.Context, store backup.Store, head Head, after Mark, visit func(Entry) error) error {
	r := reader{store: store, partition: head.Partition, last: after, from: after.Position, visit: visit}
	for _, timeline := range append(slices.Clone(head.Ancestors), head.Timeline) {
		if timeline.End.Position < r.from || timeline.End.Index <= r.last.Index {
			continue
		}
		if err := r.readTimeline(ctx, timeline); errors.Is(err, ErrStop) {
			return nil
		} else if err != nil {
			return err
		}
	}
	reachesHead := head.End.Index > 0 && head.End.Position >= r.from && head.End.Index >= after.Index
	if reachesHead && r.last.Hash != head.End.Hash {
		return r.broken("it does not lead to its head, so its end is missing or it is another cluster's")
	}
	return nil
}

type reader struct {
	store     backup.Store
	partition int32
	from      int64
	last      Mark
	visit     func(Entry) error
}

func (r *reader) broken(reason string) error {
	return &BreakError{Partition: r.partition, LastGood: r.last.Time, Reason: reason}
}

func (r *reader) readTimeline(ctx context.Context, timeline Timeline) error {
	for number := r.last.Position >> rangeBits; number <= timeline.End.Position>>rangeBits; number++ {
		segments, err := listSegments(ctx, r.store, rangeFolder(r.partition, timeline.StartedAt, number))
		if err != nil {
			return err
		}
		_, needed := splitAtPack(segments)
		for _, segment := range needed {
			if r.last.Index >= timeline.End.Index {
				return nil
			}
			if segment.last.Position < r.from || segment.last.Index <= r.last.Index {
				continue
			}
			if err := r.readObject(ctx, segment.String(), timeline.End.Index); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *reader) readObject(ctx context.Context, name string, through uint64) error {
	object, err := get(ctx, r.store, name)
	if err != nil {
		return err
	}
	err = eachEntry(r.store, name, object, func(index uint64, coded []byte) error {
		if index <= r.last.Index || index > through { // Segments overlap after a change of leader.
			return nil
		}
		return r.take(index, coded)
	})
	if errors.Is(err, errDamaged) {
		return r.broken(name + " is damaged")
	}
	return err
}

func (r *reader) take(index uint64, coded []byte) error {
	batch, err := record.DecodeBatch(coded)
	if errors.Is(err, record.ErrBatchVersion) {
		return err
	}
	if err != nil || record.VerifyHash(coded) != nil {
		return errDamaged
	}
	mark := markOf(index, batch)
	switch {
	case mark.Position < r.from:
		return nil
	case r.last.Hash == "" || r.last.Hash == hex.EncodeToString(batch.Previous[:]):
	case batch.FirstPosition > r.last.Position+1:
		return r.broken(fmt.Sprintf("the positions %d to %d are missing", r.last.Position+1, batch.FirstPosition-1))
	default:
		return r.broken("it continues with another history, such as another cluster's")
	}
	r.last = mark
	return r.visit(Entry{Mark: mark, Coded: coded, Batch: batch})
}
