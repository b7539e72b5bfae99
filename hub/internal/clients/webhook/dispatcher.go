package webhook

import (
	"context"
	"slices"
	"sync"

	"github.com/payhub/payhub/internal/ops"
)

// dispatcher follows the end of the feed once for all of a node's senders, and wakes those that a new event may concern.
type dispatcher struct {
	log ops.EventLog
	// ends are the partitions as they were last dispatched. They belong to the goroutine that calls dispatch.
	ends map[int32]ops.EventRange

	mu      sync.Mutex
	topics  map[signal][]int64
	byTopic map[int64]map[signal]bool
}

func newDispatcher(log ops.EventLog) *dispatcher {
	return &dispatcher{log: log, ends: map[int32]ops.EventRange{}, topics: map[signal][]int64{}, byTopic: map[int64]map[signal]bool{}}
}

// subscribe replaces the topics that raise a signal, and reports whether they have changed. The subscriber must then read the feed
// again, because an event with a new topic may just have been dispatched. No topics end the subscription.
func (d *dispatcher) subscribe(wake signal, topics []int64) (changed bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if slices.Equal(d.topics[wake], topics) {
		return false
	}
	for _, topic := range d.topics[wake] {
		if delete(d.byTopic[topic], wake); len(d.byTopic[topic]) == 0 {
			delete(d.byTopic, topic)
		}
	}
	for _, topic := range topics {
		if d.byTopic[topic] == nil {
			d.byTopic[topic] = map[signal]bool{}
		}
		d.byTopic[topic][wake] = true
	}
	if d.topics[wake] = topics; len(topics) == 0 {
		delete(d.topics, wake)
	}
	return true
}

// dispatch wakes the subscribers of the events since its last success.
func (d *dispatcher) dispatch(ctx context.Context) error {
	ranges, err := d.log.Ranges(ctx)
	if err != nil {
		return err
	}
	for _, r := range ranges {
		switch before, known := d.ends[r.Partition]; {
		case !known, r.Last < before.Last, r.Epoch != before.Epoch:
			d.wakeAll()
		case r.Last > before.Last:
			topics, complete, err := d.log.Topics(ctx, r.Partition, before.Last, r.Last)
			if err != nil {
				return err
			}
			if d.wake(topics); !complete {
				d.wakeAll()
			}
		}
		d.ends[r.Partition] = r
	}
	return nil
}

func (d *dispatcher) wake(topics []int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, topic := range topics {
		for subscriber := range d.byTopic[topic] {
			subscriber.raise()
		}
	}
}

func (d *dispatcher) wakeAll() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for subscriber := range d.topics {
		subscriber.raise()
	}
}
