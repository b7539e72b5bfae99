package opsstore

import (
	"maps"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// arrival is a record that came through a topic.
type arrival struct {
	from      ops.TopicPartition
	offset    int64
	partition int32 // the engine's
	sequence  int64 // its number in the chain of that partition
	record    *record.Record
	size      int   // of its JSON
	err       error // why it cannot be read
}

// chain puts the records of one of the engine's partitions back in their order: a topic keeps it within its own partitions only.
// Records that come again are left out.
type chain struct {
	sequence int64 // of the last record that was taken
	position int64
	held     map[int64]arrival
	since    time.Time // when held was empty last, or a record was taken
}

func newChain(sequence, position int64, now time.Time) *chain {
	return &chain{sequence: sequence, position: position, held: map[int64]arrival{}, since: now}
}

// take gives the records that have their turn now that one has come. done says that this one is not needed: it is stored.
func (c *chain) take(a arrival, now time.Time) (ready []arrival, done bool) {
	switch {
	case a.record.Position <= c.position:
		c.sequence = max(c.sequence, a.sequence) // a store that the engine filled before knows positions only
		return c.next(now), true
	case a.sequence == 1 && c.sequence > 0: // the exporter was deleted and made anew: its chain begins again
		c.sequence = 0
	}
	c.held[a.sequence] = a
	return c.next(now), false
}

// next gives the held records that follow the last one.
func (c *chain) next(now time.Time) (ready []arrival) {
	for {
		a, here := c.held[c.sequence+1]
		if !here {
			break
		}
		delete(c.held, a.sequence)
		c.sequence, c.position = a.sequence, a.record.Position
		ready = append(ready, a)
	}
	if len(ready) > 0 || len(c.held) == 0 {
		c.since = now
	}
	return ready
}

// skip gives up on records that do not come, and says how many: those up to the first that is here.
func (c *chain) skip(now time.Time) (ready []arrival, missing int64) {
	if len(c.held) == 0 {
		return nil, 0
	}
	first := slices.Min(slices.Collect(maps.Keys(c.held)))
	missing = first - c.sequence - 1
	c.sequence = first - 1
	return c.next(now), missing
}
