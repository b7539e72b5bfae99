// Package eventtopics publishes the events of /v1 and the operators' actions to Kafka.
//
// An [Exporter] runs at each partition's leader, but takes only positions from the log. It waits until the operations store has reached
// them, and publishes what the store has made of the records. The messages are not links of the audit stream's chain.
package eventtopics

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/platform/mask"
	"github.com/payhub/payhub/internal/platform/retry"
)

// Config has what an exporter needs.
type Config struct {
	Settings Settings
	Store    *ops.Store
	Payments feed.Payments
	// Masker waits for the key of the pseudonyms. It is nil if the messages are not masked.
	Masker func(context.Context) (*mask.Masker, error)
}

// progress is the metadata of an acknowledgement.
type progress struct {
	// Published is the record up to which all events and actions are in the topics.
	Published *ops.Progress `json:"published"`
	// Epoch is that of the store's event log at that time.
	Epoch int64 `json:"epoch"`
}

// IsProgress reports whether the metadata of an acknowledgement is that of an [Exporter].
func IsProgress(metadata []byte) bool {
	var p progress
	return json.Unmarshal(metadata, &p) == nil && p.Published != nil
}

// Exporter publishes one partition. Without an earlier acknowledgement, it begins with all that the store has.
type Exporter struct {
	config    Config
	feed      feed.Feed
	partition int32
	log       *slog.Logger
	encoder   encoder
	publisher *kafka.Publisher

	// Invariant: published.Position <= eventsRead <= seen.Position, once a record was seen.
	published, seen ops.Progress
	eventsRead      int64
	epoch           int64
	// actionsSince is the time from which actions may have unpublished changes, if actionsChanged.
	actionsSince   int64
	actionsChanged bool
	// pending are the messages of a failed Publish.
	pending []kafka.Message
}

var _ export.Exporter = (*Exporter)(nil)

// New returns an exporter.
func New(c Config) *Exporter {
	return &Exporter{config: c, feed: feed.Feed{Log: ops.NewEventLog(c.Store), Payments: c.Payments}}
}

// Accept selects the records that advance the store's position, whatever its source is.
func Accept(r *record.Record) bool { return opsstore.Accept(r) || entry.IsRecord(r) }

// Configure continues at the last acknowledgement. The store has the events of a gap in the log, so those are published too.
func (e *Exporter) Configure(c export.Context) error {
	e.partition, e.log = c.Partition, cmp.Or(c.Log, slog.Default())
	before := progress{Published: &e.published}
	if metadata := c.Acknowledged.Metadata; len(metadata) > 0 && (!IsProgress(metadata) || json.Unmarshal(metadata, &before) != nil) {
		return errors.New("another kind of exporter had this id: give this one an id of its own")
	}
	e.epoch, e.eventsRead, e.actionsSince, e.actionsChanged = before.Epoch, e.published.Position, e.published.Timestamp, true
	return nil
}

// Open connects, and creates the topics that are missing.
func (e *Exporter) Open(ctx context.Context) (err error) {
	if e.config.Masker != nil {
		if e.encoder.masker, err = e.config.Masker(ctx); err != nil {
			return err
		}
	}
	s := e.config.Settings
	e.publisher, err = s.Kafka().OpenPublisher(ctx, e.log, s.Topics()...)
	return err
}

// Close ends the connections.
func (e *Exporter) Close() error { return e.publisher.Close() }

// Export notes how far the next Flush must publish.
func (e *Exporter) Export(_ context.Context, r *record.Record) error {
	e.seen = ops.Progress{Position: r.Position, Timestamp: r.Timestamp}
	if !e.actionsChanged && isOfAction(r) {
		e.actionsSince, e.actionsChanged = r.Timestamp, true
	}
	return nil
}

func isOfAction(r *record.Record) bool {
	switch v := r.Value.(type) {
	case *record.ProcessInstance:
		return v.BpmnProcessID == ops.ActionProcess
	case *record.Variables:
		return v.BpmnProcessID == ops.ActionProcess
	case *record.Variable:
		return v.BpmnProcessID == ops.ActionProcess
	}
	return false
}

// Flush publishes up to the last record that was exported.
func (e *Exporter) Flush(ctx context.Context) ([]byte, error) {
	if e.seen.Position > e.published.Position {
		if err := e.catchUp(ctx); err != nil {
			return nil, err
		}
	}
	return json.Marshal(progress{Published: &e.published, Epoch: e.epoch})
}

func (e *Exporter) catchUp(ctx context.Context) error {
	if err := e.publish(ctx, e.pending); err != nil {
		return err
	}
	if err := e.awaitStore(ctx); err != nil {
		return err
	}
	if err := e.publishEvents(ctx); err != nil {
		return err
	}
	if err := e.publishActions(ctx); err != nil {
		return err
	}
	e.published = e.seen
	return nil
}

func (e *Exporter) publish(ctx context.Context, messages []kafka.Message) error {
	e.pending = messages
	if err := e.publisher.Publish(ctx, messages); err != nil {
		return err
	}
	e.pending = nil
	return nil
}

// The store is usually less than a second behind the log.
const (
	storePoll  = 200 * time.Millisecond
	storePolls = 50
)

var errStoreBehind = errors.New("the operations store is behind the log")

func (e *Exporter) awaitStore(ctx context.Context) error {
	for polls := 1; ; polls++ {
		err := e.checkStore(ctx)
		if !errors.Is(err, errStoreBehind) || polls == storePolls {
			return err
		}
		if !retry.Sleep(ctx, storePoll) {
			return ctx.Err()
		}
	}
}

// checkStore fails unless the store has the last record that was seen. It also runs after each read, because a failover of the database
// may lose commits.
func (e *Exporter) checkStore(ctx context.Context) error {
	ranges, err := e.feed.Log.Ranges(ctx)
	if err != nil {
		return fmt.Errorf("operations store: %w", err)
	}
	for _, r := range ranges {
		// A store that was not rewound after a restore has the position, but from an earlier time.
		if r.Partition == e.partition && r.Stored.Position >= e.seen.Position && r.Stored.Timestamp >= e.seen.Timestamp {
			e.reportGap(r)
			return nil
		}
	}
	return errStoreBehind
}

// reportGap logs that the store lacks events which follow the published ones.
func (e *Exporter) reportGap(r ops.EventRange) {
	hasExpired := r.Deleted.Position > e.eventsRead
	if e.published.Position > 0 && (hasExpired || r.Epoch != e.epoch) {
		e.log.Error("the Kafka topics have a gap: the operations store has missed or deleted records that were not published yet",
			"after", time.UnixMilli(e.published.Timestamp).UTC())
	}
	e.epoch, e.eventsRead = r.Epoch, max(e.eventsRead, r.Deleted.Position)
}

func (e *Exporter) publishEvents(ctx context.Context) error {
	topic := e.config.Settings.EventsTopic
	if topic == "" {
		e.eventsRead = e.seen.Position
	}
	for e.eventsRead < e.seen.Position {
		var messages []kafka.Message
		next, err := e.feed.ReadPartition(ctx, e.partition, e.eventsRead, e.seen.Position, func(tenant string, event feed.Event) error {
			message, err := e.encoder.event(topic, tenant, event)
			messages = append(messages, message)
			return err
		})
		if err = cmp.Or(err, e.checkStore(ctx)); err != nil {
			return err
		}
		e.eventsRead = max(e.eventsRead, next)
		if err := e.publish(ctx, messages); err != nil {
			return err
		}
	}
	return nil
}

// publishActions publishes the current state of the actions that have changed. One that has changed again since the last record that was
// seen is left to a later Flush.
func (e *Exporter) publishActions(ctx context.Context) error {
	topic := e.config.Settings.ActionsTopic
	if topic == "" || !e.actionsChanged {
		return nil
	}
	for page, more := (ops.Page{Sort: "changedAt"}), true; more; { // newest first
		list, err := e.config.Store.Actions(ctx, ops.ActionFilter{}, page)
		if err = cmp.Or(err, e.checkStore(ctx)); err != nil {
			return err
		}
		page.After, more = list.Next, list.Next != ""
		var messages []kafka.Message
		for _, a := range list.Items {
			if a.ChangedAt < e.actionsSince {
				more = false
				break
			}
			if record.PartitionOf(a.InstanceKey) != e.partition || a.ChangedAt > e.seen.Timestamp {
				continue
			}
			message, err := e.encoder.action(topic, a)
			if err != nil {
				return err
			}
			messages = append(messages, message)
		}
		if err := e.publish(ctx, messages); err != nil {
			return err
		}
	}
	e.actionsChanged = false
	return nil
}
