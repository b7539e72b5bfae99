package logarchive

import (
	"errors"
	"slices"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// history is what follows a backup in one partition, as far as a cut depends on it.
type history struct {
	partition int32
	entries   []step
	// Each has the number of the last command, by the other partition.
	sent, acknowledged, received map[int32]int64
	// partitions is how many the cluster must have for these entries. In partition 1, which adds the others, it is how many there are.
	partitions int32
	// firstDropped is the time of the entry after the last one; 0 if none was dropped.
	firstDropped int64
}

// step is an entry, with the values that its counters had before it.
type step struct {
	index          uint64
	position, time int64
	partitions     int32
	undo           []change
}

type change struct {
	counters map[int32]int64
	other    int32
	before   int64
}

// newHistory begins a history after a backup of some partitions.
func newHistory(partition, partitions int32) *history {
	return &history{
		partition: partition, partitions: partitions, sent: map[int32]int64{}, acknowledged: map[int32]int64{}, received: map[int32]int64{},
	}
}

func (h *history) readCounters(backup *state.View) {
	for other := range h.partitions + 1 {
		posted := backup.Posted(other)
		h.sent[other], h.acknowledged[other], h.received[other] = posted.Last, posted.Acknowledged, backup.Received(other)
	}
}

func (h *history) add(e Entry) {
	next := step{index: e.Index, position: e.Position, time: e.Time, partitions: h.partitions}
	h.partitions = max(h.partitions, h.partition)
	raise := func(counters map[int32]int64, other int32, to int64) {
		h.partitions = max(h.partitions, other)
		if to > counters[other] {
			next.undo = append(next.undo, change{counters, other, counters[other]})
			counters[other] = to
		}
	}
	for _, send := range e.Batch.Sends {
		raise(h.sent, send.Partition, send.Sequence)
	}
	for i := range e.Batch.Records {
		r := &e.Batch.Records[i]
		delivery, isDelivery := r.Value.(*record.Delivery)
		switch {
		case r.Type != record.Event:
		case r.ValueType == record.RoutingValue:
			h.partitions = max(h.partitions, r.Value.(*record.Routing).Partitions)
		case isDelivery && r.Intent == record.DeliveryReceived:
			raise(h.received, delivery.From, delivery.Through)
		case isDelivery && r.Intent == record.DeliveryAcknowledged:
			raise(h.acknowledged, delivery.To, delivery.Through)
		}
	}
	h.entries = append(h.entries, next)
}

func (h *history) dropLast() {
	last := h.entries[len(h.entries)-1]
	for _, c := range slices.Backward(last.undo) {
		c.counters[c.other] = c.before
	}
	h.entries, h.partitions, h.firstDropped = h.entries[:len(h.entries)-1], last.partitions, last.time
}

func (h *history) dropAfter(time int64) {
	for len(h.entries) > 0 && h.entries[len(h.entries)-1].time > time {
		h.dropLast()
	}
}

// aheadOf reports whether the partition has received a command that the other has not sent, or forgotten one that it has not received.
// It is also ahead of partition 1 if it depends on a partition that was not added there.
func (h *history) aheadOf(other *history) bool {
	if other.partition == 1 && h.partitions > other.partitions {
		return true
	}
	return h.received[other.partition] > other.sent[h.partition] || h.acknowledged[other.partition] > other.received[h.partition]
}

// cut drops the fewest entries that make the histories fit together.
func cut(histories []*history) error {
	for changed := true; changed; {
		changed = false
		for _, h := range histories {
			for _, other := range histories {
				for h != other && h.aheadOf(other) {
					if len(h.entries) == 0 {
						return errors.New("the partitions of the backup do not fit together")
					}
					h.dropLast()
					changed = true
				}
			}
		}
	}
	return nil
}
