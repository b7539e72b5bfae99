package ops

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// eventsPerBlock trades the gain of compression against the work of reading a single event.
const eventsPerBlock = 128

// noteEvent records a payment as it is after the entry with index i of a change.
func noteEvent(t *transaction, key int64, change *PaymentChange, i int, p *payment.Payment, kind public.Change, traceParent string) {
	if kind == public.Unchanged || i >= len(change.Positions) || public.ContinuesRequest(p) {
		return
	}
	snapshot, err := json.Marshal(p)
	t.fail(err)
	t.events = append(t.events, PaymentEvent{
		Progress:    Progress{Position: change.Positions[i], Timestamp: change.Journal[i].At.UnixMilli()},
		InstanceKey: key, Updated: kind != public.NewState, Tenants: public.Audience(p, journal.Entry(change.Journal[i])), Snapshot: snapshot,
		topics: public.Topics(p), isCompact: isCompact(p), TraceParent: traceParent,
	})
}

func traceParentOf(facts map[string]json.RawMessage) (traceParent string) {
	_ = json.Unmarshal(facts["traceparent"], &traceParent) // Anything but a string is none.
	return traceParent
}

// writeEvents appends the transaction's events to the feed of its partition.
func writeEvents(t *transaction, c *Changes) {
	// A release without the feed may have written the records in between, during a rolling upgrade.
	t.exec(`INSERT INTO event_partitions (partition, through) VALUES (?, ?) ON CONFLICT (partition) DO UPDATE SET through = excluded.through,
		gap = CASE WHEN event_partitions.through = ? THEN event_partitions.gap ELSE excluded.through END`,
		c.Partition, c.Progress.Position, c.After)
	slices.SortFunc(t.events, func(a, b PaymentEvent) int { return cmp.Compare(a.Position, b.Position) })
	for events := range slices.Chunk(t.events, eventsPerBlock) {
		last := events[len(events)-1]
		t.exec("INSERT INTO event_blocks (partition, position, timestamp, events, has_topics) VALUES (?, ?, ?, ?, 1) ON CONFLICT DO NOTHING",
			c.Partition, last.Position, last.Timestamp, t.store.blocks.encode(events))
		writeTopics(t, c.Partition, events)
	}
}
