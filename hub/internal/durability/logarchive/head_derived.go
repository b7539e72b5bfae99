package logarchive

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/record"
)

// deriveHead makes an unsigned head from a partition's segments. It is zero if there are none. A reader still checks the hash chain,
// so a wrong choice of timelines shows as a break.
func deriveHead(ctx context.Context, store backup.Store, partition int32) (Head, error) {
	segments, err := listSegments(ctx, store, fmt.Sprintf("archive/%d/", partition))
	if err != nil || len(segments) == 0 {
		return Head{}, err
	}
	slices.SortStableFunc(segments, func(a, b segmentName) int { return cmp.Compare(a.timeline, b.timeline) })
	_, end, err := readBounds(ctx, store, segments[len(segments)-1])
	if err != nil {
		return Head{}, err
	}
	var timelines []Timeline
	firstOfEach := slices.CompactFunc(segments, func(a, b segmentName) bool { return a.timeline == b.timeline })
	for _, first := range slices.Backward(firstOfEach) {
		before, _, err := readBounds(ctx, store, first)
		if err != nil {
			return Head{}, err
		}
		if before.Position < end.Position { // Otherwise a restore has gone back to before this timeline.
			timelines = slices.Insert(timelines, 0, Timeline{StartedAt: first.timeline, End: end})
			end = before
		}
	}
	if len(timelines) == 0 {
		return Head{}, nil
	}
	last := len(timelines) - 1
	progress := Progress{Timeline: timelines[last], Ancestors: timelines[:last]}
	return Head{Partition: partition, Progress: progress, WrittenAt: progress.End.Time, Idle: true, isDerived: true}, nil
}

// readBounds returns the index and position that precede a segment, and its last entry.
func readBounds(ctx context.Context, store backup.Store, segment segmentName) (before, last Mark, err error) {
	object, err := get(ctx, store, segment.String())
	if err != nil {
		return before, last, err
	}
	err = eachEntry(store, segment.String(), object, func(index uint64, coded []byte) error {
		batch, err := record.DecodeBatch(coded)
		if err != nil {
			return err
		}
		if last.Index == 0 {
			before = Mark{Index: index - 1, Position: batch.FirstPosition - 1}
		}
		last = markOf(index, batch)
		return nil
	})
	if err != nil || last.Index != segment.last.Index {
		return before, last, fmt.Errorf("%s: %w", segment, cmp.Or(err, errDamaged))
	}
	return before, last, nil
}
