package logarchive

import (
	"errors"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// history is what follows a backup in one partition, as far as a cut depends on it.
type history struct {
	partition int32
	entries   []step
	// Each has the number of the last command, by the other partition.
	sent, acknowledged, received []int64
	// firstDropped is the time of the entry after the last one; 0 if none was dropped.
	firstDropped int64
}

// step is an entry, with the values that its counters had before it.
type step struct {
	index          uint64
	position, time int64
	undo           []change
}

type change struct {
	counter *int64
	before  int64
}

func newHistory(partition, partitions int32, backup *state.View) *history {
	h := &history{partition: partition}
	for other := range partitions + 1 {
		posted := backup.Posted(other)
		h.sent, h.acknowledged = append(h.sent, posted.Last), append(h.acknowledged, posted.Acknowledged)
		h.received = append(h.received, backup.Received(other))
	}
	return h
}

// add appends an entry. It returns false, and changes nothing, if the entry involves a partition that the backup lacks.
func (h *history) add(e Entry) bool {
	next, known := step{index: e.Index, position: e.Position, time: e.Time}, true
	raise := func(counters []int64, other int32, to int64) {
		if int(other) >= len(counters) {
			known = false
		} else if to > counters[other] {
			next.undo = append(next.undo, change{&counters[other], counters[other]})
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
			known = known && int(r.Value.(*record.Routing).Partitions) < len(h.sent)
		case isDelivery && r.Intent == record.DeliveryReceived:
			raise(h.received, delivery.From, delivery.Through)
		case isDelivery && r.Intent == record.DeliveryAcknowledged:
			raise(h.acknowledged, delivery.To, delivery.Through)
		}
	}
	h.entries = append(h.entries, next)
	if !known {
		h.dropLast()
	}
	return known
}

func (h *history) dropLast() {
	last := h.entries[len(h.entries)-1]
	for i := len(last.undo) - 1; i >= 0; i-- {
		*last.undo[i].counter = last.undo[i].before
	}
	h.entries, h.firstDropped = h.entries[:len(h.entries)-1], last.time
}

func (h *history) dropAfter(time int64) {
	for len(h.entries) > 0 && h.entries[len(h.entries)-1].time > time {
		h.dropLast()
	}
}

// aheadOf reports whether the partition has received a command that the other has not sent, or forgotten one that it has not received.
func (h *history) aheadOf(other *history) bool {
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
