package backups

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/internal/ops"
)

// seams are the points, by partition, at which a stream continues an earlier copy of the operations store.
type seams map[int32]*seam

type seam struct {
	ops.Progress
	// met is true once the stream has shown that it reaches back to the copy.
	met bool
}

// seamsOf rejects a copy that has records from after a backup. ends is nil without a backup.
func seamsOf(stored []ops.PartitionProgress, ends map[int32]int64) (seams, error) {
	all := seams{}
	for _, p := range stored {
		if ends != nil && p.Position > ends[p.Partition] {
			return nil, fmt.Errorf("the store has records of partition %d from after the backup", p.Partition)
		}
		all[p.Partition] = &seam{Progress: p.Progress}
	}
	return all, nil
}

// tail returns a reader that may leave out what the copy has in every partition.
func (s seams) tail(whole auditReader) auditReader {
	var times []int64
	for _, at := range s {
		times = append(times, at.Timestamp)
	}
	if len(times) == 0 {
		return whole
	}
	return func(ctx context.Context, reading verify.Reading) ([]verify.Source, error) {
		reading.Since = slices.Min(times)
		return whole(ctx, reading)
	}
}

// check is given each record in order. It fails before one would be written across a gap, or onto another history.
func (s seams) check(at place, r *record.Record) error {
	if s == nil {
		return nil
	}
	if s[at.partition] == nil {
		s[at.partition] = &seam{}
	}
	copied := s[at.partition]
	switch {
	case r.Position == 0: // a payment event has no position
	case r.Position == copied.Position && r.Timestamp != copied.Timestamp:
		return fmt.Errorf("partition %d: the store and the stream have different histories, as after a restore", at.partition)
	case r.Position <= copied.Position, copied.Position == 0 && at.link.Sequence == 1:
		copied.met = true
	case !copied.met:
		return fmt.Errorf("partition %d: the stream begins at position %d, and the store ends at %d", at.partition, r.Position, copied.Position)
	}
	return nil
}

func (s seams) checkAllMet() error {
	for _, partition := range slices.Sorted(maps.Keys(s)) {
		if !s[partition].met {
			return fmt.Errorf("the stream has no records of partition %d", partition)
		}
	}
	return nil
}
