package backups

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/ops"
)

// compareWithStore names the partitions of which the operations store has more than the archive may lose. The archive alone does not
// show an outage of the backup store, because all its partitions end together.
func (r *backupReplay) compareWithStore(ctx context.Context, cuts []logarchive.Cut) (problems []string, err error) {
	if len(r.stored) == 0 {
		return nil, nil
	}
	store, err := ops.Open(ctx, r.store)
	if err != nil {
		return nil, err
	}
	defer store.Close()
	lastSeen := r.heads.LastWritten()
	for _, p := range r.stored {
		lastSeen = max(lastSeen, min(p.Timestamp, p.WrittenAt)) // A partition's time may be ahead of the clock.
	}
	for _, p := range r.stored {
		head, cut := r.heads[p.Partition], logarchive.Cut{Until: cuts[0].Until} // A partition without a cut was added later.
		if int(p.Partition) <= len(cuts) {
			cut = cuts[p.Partition-1]
		}
		witness := logarchive.Witness{Position: p.Position, Time: p.Timestamp}
		if witness.NextEvent, err = nextEventTime(ctx, store, p.Partition, head.End.Position); err != nil {
			return nil, err
		}
		if missing := witness.Missing(head, cut, lastSeen); missing > logarchive.PromisedLoss {
			reason := fmt.Sprintf("the operations store has later records, and at least %s are missing", missing)
			problems = append(problems, (&logarchive.BreakError{Partition: p.Partition, LastGood: cut.Until, Reason: reason}).Error())
		}
	}
	return problems, nil
}

// nextEventTime returns the time of a partition's first payment event after a position, or 0.
func nextEventTime(ctx context.Context, store *ops.Store, partition int32, after int64) (int64, error) {
	blocks, err := ops.NewEventLog(store).Blocks(ctx, partition, after+1, 1)
	if err != nil || len(blocks) == 0 {
		return 0, err
	}
	events, err := blocks[0].Events()
	for _, event := range events {
		if event.Position > after {
			return event.Timestamp, err
		}
	}
	return 0, err
}
