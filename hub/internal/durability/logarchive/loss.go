package logarchive

import (
	"cmp"
	"time"

	"github.com/payhub/payhub/engine/export"
)

// PromisedLoss is the most that a restore from an intact archive loses.
const PromisedLoss = 2 * time.Second

// Witness is what another store has of a partition's log.
type Witness struct {
	// Position and Time are those of its last record.
	Position, Time int64
	// NextEvent is the time of its first payment event after the archive's end; 0 if there is none.
	NextEvent int64
}

// Missing returns for how long a partition is known to have written what a replay lacks. lastSeen is the latest time at which the
// cluster is known to have run.
func (w Witness) Missing(head Head, cut Cut, lastSeen int64) time.Duration {
	if w.Position <= max(head.End.Position, cut.Position) {
		return 0
	}
	since := max(head.CompleteUntil(), head.End.Time, cut.Until)
	if head.Idle { // The partition may have stayed idle until its next head was due.
		nextHead := head.WrittenAt + export.IdleInterval.Milliseconds()
		since = max(since, min(nextHead, cmp.Or(w.NextEvent, w.Time)))
	}
	return time.Duration(max(w.Time, lastSeen)-since) * time.Millisecond
}
