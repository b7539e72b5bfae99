package feed

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

// resumeOverlap covers a restored cluster whose clock is behind the old one's.
const resumeOverlap = 5 * time.Minute

// Resume repairs a cursor whose last events a restore has lost. The result skips no event, and repeats at most those of the last
// minutes before the loss. It returns [ErrGone] if the cursor has ended for another reason.
func (f Feed) Resume(ctx context.Context, ended Cursor) (Cursor, error) {
	restoredAt, err := f.RestoredAt(ctx)
	if err != nil {
		return nil, err
	}
	ranges, err := f.Log.Ranges(ctx)
	if err != nil {
		return nil, err
	}
	resumed := Cursor{}
	for _, r := range ranges {
		at := ended[r.Partition]
		err := f.checkMark(ctx, r, at)
		if errors.Is(err, errRestored) && !restoredAt.IsZero() {
			// The reader had passed all events that the restore has kept, and the new ones are later than the restore.
			lostAt := time.UnixMilli(min(at.Timestamp, restoredAt.UnixMilli()))
			var s *stream
			if s, err = f.streamSince(ctx, r, lostAt.Add(-resumeOverlap)); err == nil {
				at = s.at
			}
		}
		if err != nil {
			return nil, err
		}
		resumed[r.Partition] = at
	}
	return resumed, nil
}

// checkMark returns nil if a partition can be read from a mark on.
func (f Feed) checkMark(ctx context.Context, r ops.EventRange, at mark) error {
	if err := f.within(ctx, []ops.EventRange{r}, Cursor{r.Partition: at}); err != nil {
		return err
	}
	_, err := openStream(ctx, f.Log, r, at, filter{})
	return err
}
