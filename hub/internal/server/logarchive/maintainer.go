package logarchive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/backup"
)

const (
	// expiryInterval is long because an expiry lists the whole archive.
	expiryInterval = time.Hour
	// backupMargin covers the partitions' different checkpoint times.
	backupMargin = 10 * time.Minute
	// maxEmptyRanges ends the search for ranges to pack. A range is empty if it has expired, or if one segment spans it.
	maxEmptyRanges = 16
)

// Maintainer packs the archive's many small segments, and deletes those that have expired. It is not safe for concurrent use.
type Maintainer struct {
	Store backup.Store
	// Retention is 0 for ever.
	Retention time.Duration
	Now       func() time.Time

	expiredAt time.Time
}

// Maintain also reports whether a partition's archive begins after the newest backup, as it does after a gap.
func (m *Maintainer) Maintain(ctx context.Context, newestBackup time.Time) (needsBackup bool, err error) {
	heads, err := ReadHeads(ctx, m.Store, nil)
	for _, head := range heads {
		// A partition whose time is ahead would otherwise ask for a backup each minute.
		if head.Since > newestBackup.UnixMilli() && head.Since <= m.Now().UnixMilli() {
			return true, nil
		}
	}
	for _, partition := range heads.Partitions() {
		err = errors.Join(err, m.packRanges(ctx, heads[partition]))
	}
	return false, errors.Join(err, m.expire(ctx, newestBackup))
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
		if slices.ContainsFunc(names, func(name segmentName) bool { return name.isPack }) {
			break
		}
		if empty++; len(names) > 0 {
			unpacked, empty = append(unpacked, names), 0
		}
	}
	for _, names := range slices.Backward(unpacked) {
		if err := m.pack(ctx, names); err != nil {
			return fmt.Errorf("pack %s: %w", names[0], err)
		}
	}
	return nil
}

func (m *Maintainer) pack(ctx context.Context, names []segmentName) error {
	var joined []byte
	for _, name := range names {
		object, err := get(ctx, m.Store, name.String())
		if err != nil {
			return err
		}
		joined = append(joined, object...)
	}
	if err := put(ctx, m.Store, names[len(names)-1].String()+packSuffix, joined); err != nil {
		return err
	}
	return m.delete(ctx, names)
}

func (m *Maintainer) delete(ctx context.Context, names []segmentName) error {
	for _, name := range names {
		if err := m.Store.Delete(ctx, name.String()); err != nil {
			return err
		}
	}
	return nil
}

// expire keeps what follows the newest complete backup, however old that is.
func (m *Maintainer) expire(ctx context.Context, newestBackup time.Time) error {
	now := m.Now()
	if m.Retention == 0 || now.Sub(m.expiredAt) < expiryInterval || newestBackup.IsZero() {
		return nil
	}
	base, err := newestBase(ctx, m.Store, nil)
	if err != nil {
		return err
	}
	names, err := listSegments(ctx, m.Store, "archive/")
	if err != nil {
		return err
	}
	m.expiredAt = now
	before := min(now.Add(-m.Retention).UnixMilli(), base.Created-backupMargin.Milliseconds())
	return m.delete(ctx, slices.DeleteFunc(names, func(name segmentName) bool { return name.last.Time >= before }))
}
