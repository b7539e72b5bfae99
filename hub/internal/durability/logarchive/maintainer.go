package logarchive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/payhub/payhub/engine/backup"
)

const (
	// backupMargin covers the partitions' different checkpoint times.
	backupMargin = 10 * time.Minute
	// maxEmptyRanges ends the search for ranges to pack. A range is empty if it has expired, or if one segment spans it.
	maxEmptyRanges = 16
	// packStep is how long segments are read before they are written as a pack, and so the most work that an interruption loses.
	packStep = 2 * time.Minute
	// maxReplayRecords are those of about 200,000 payments, whose replay takes a quarter of an hour.
	maxReplayRecords = 20_000_000
)

// Maintainer has the archive's periodic jobs, which may run at the same time.
type Maintainer struct {
	Store backup.Store
	// Retention is 0 for ever.
	Retention time.Duration
	Now       func() time.Time
}

// Maintain reports whether a partition's archive begins after the newest backup, as it does after a gap, or whether so much has
// followed that backup that a replay would take too long.
func (m *Maintainer) Maintain(ctx context.Context, newestBackup time.Time) (needsBackup bool, err error) {
	heads, err := ReadHeads(ctx, m.Store, nil)
	if err != nil {
		return false, err
	}
	for _, head := range heads {
		// A partition whose time is ahead would otherwise ask for a backup each minute.
		if head.Since > newestBackup.UnixMilli() && head.Since <= m.Now().UnixMilli() {
			return true, nil
		}
	}
	records, err := m.recordsAfter(ctx, heads, newestBackup)
	return records > maxReplayRecords, err
}

// recordsAfter counts the archive's records after the backup of a time. It returns 0 while that backup is not complete.
func (m *Maintainer) recordsAfter(ctx context.Context, heads Heads, taken time.Time) (records int64, err error) {
	ids, err := backup.IDs(ctx, m.Store)
	if err != nil {
		return 0, err
	}
	for _, id := range slices.Backward(ids) {
		status, err := backup.ReadStatus(ctx, m.Store, id, backup.Working{})
		if err != nil {
			return 0, err
		}
		if status.State != backup.Completed {
			continue
		}
		c, err := backup.ReadCluster(ctx, m.Store, id)
		if err != nil || c.Created < taken.UnixMilli() {
			return 0, err
		}
		for _, head := range heads {
			records += head.End.Position
		}
		for _, partition := range status.Details {
			records -= partition.CheckpointPosition
		}
		break
	}
	return records, nil
}

// Pack joins the many small segments of each finished range.
func (m *Maintainer) Pack(ctx context.Context, _ time.Time) error {
	heads, err := ReadHeads(ctx, m.Store, nil)
	if err != nil {
		return err
	}
	var partitions errgroup.Group
	for _, head := range heads {
		partitions.Go(func() error { return m.packRanges(ctx, head) })
	}
	return partitions.Wait()
}

// packRanges packs the ranges that the head has left. It begins with the oldest, so a packed range has no unpacked one before it.
func (m *Maintainer) packRanges(ctx context.Context, head Head) error {
	var unpacked [][]segmentName
	empty := 0
	for number := head.End.Position>>rangeBits - 1; number >= 0 && empty < maxEmptyRanges; number-- {
		names, err := listSegments(ctx, m.Store, rangeFolder(head.Partition, head.StartedAt, number))
		if err != nil {
			return err
		}
		if isPacked(names) {
			break
		}
		if empty++; len(names) > 0 {
			unpacked, empty = append(unpacked, names), 0
		}
	}
	for _, names := range slices.Backward(unpacked) {
		if err := m.packRange(ctx, names); err != nil {
			return fmt.Errorf("pack %s: %w", names[0], err)
		}
	}
	return nil
}

func isPacked(names []segmentName) bool { return len(names) == 1 && names[0].isPack }

// packRange continues wherever an earlier run was interrupted.
func (m *Maintainer) packRange(ctx context.Context, names []segmentName) error {
	for {
		replaced, needed := splitAtPack(names)
		// Older packs go first and in order, because the reader of an earlier release begins at a range's first pack.
		older, segments := splitAtPack(replaced)
		if len(segments) > 0 && segments[0].isPack {
			older, segments = replaced[:len(older)+1], segments[1:]
		}
		err := deleteInOrder(ctx, m.Store, older)
		if err == nil {
			err = deleteAll(ctx, m.Store, segments)
		}
		if err != nil || isPacked(needed) {
			return err
		}
		if names, err = m.addPack(ctx, needed); err != nil {
			return err
		}
	}
}

// addPack joins the first objects of a range, as many as it reads in a packStep. It returns the range with the new pack.
func (m *Maintainer) addPack(ctx context.Context, names []segmentName) ([]segmentName, error) {
	var joined []byte
	count, began := 0, m.Now()
	for _, name := range names {
		object, err := get(ctx, m.Store, name.String())
		if err != nil {
			return nil, err
		}
		joined = append(joined, object...)
		count++
		if !name.isPack && m.Now().Sub(began) >= packStep {
			break
		}
	}
	pack := names[count-1]
	pack.isPack = true
	return slices.Insert(names, count, pack), put(ctx, m.Store, pack.String(), joined)
}

func deleteInOrder[Name fmt.Stringer](ctx context.Context, store backup.Store, names []Name) error {
	for _, name := range names {
		if err := store.Delete(ctx, name.String()); err != nil {
			return err
		}
	}
	return nil
}

func deleteAll[Name fmt.Stringer](ctx context.Context, store backup.Store, names []Name) error {
	var texts []string
	for _, name := range names {
		texts = append(texts, name.String())
	}
	return backup.DeleteAll(ctx, store, texts)
}

// Expire deletes the segments that are past the retention. It keeps what follows the newest complete backup, however old that is.
func (m *Maintainer) Expire(ctx context.Context, now time.Time) error {
	if m.Retention == 0 {
		return nil
	}
	base, err := newestBase(ctx, m.Store, nil)
	if errors.Is(err, errNoBase) {
		return nil
	}
	if err != nil {
		return err
	}
	names, err := listSegments(ctx, m.Store, "archive/")
	if err != nil {
		return err
	}
	before := min(now.Add(-m.Retention).UnixMilli(), base.Created-backupMargin.Milliseconds())
	return deleteInOrder(ctx, m.Store, slices.DeleteFunc(names, func(name segmentName) bool { return name.last.Time >= before }))
}
