package audit

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// PaymentEvent is the ValueType of an item that is a payment event. No record has it.
const PaymentEvent record.ValueType = 2000

// payments derives payment events from journal entries. Its memory is only a cache: the entries that it has not seen, after a restart
// or a change of leader, are read from the engine. A journal only grows, so the same record always gives the same event.
type payments struct {
	journal func(ctx context.Context, owner int64) ([]record.JournalEntry, error)
	log     *slog.Logger
	running map[int64]*followed
	updates bool
}

// paymentEvent is an event before its encoding.
type paymentEvent struct {
	payment.Event
	updated   bool   // the state is that of the event before
	outcomeID string // replaces the id that the entry gives
}

func (e paymentEvent) eventType() string {
	if e.updated {
		return "payhub.payment.updated"
	}
	return "payhub.payment." + strings.ToLower(string(e.State))
}

// followed is a journal with the state that was last announced.
type followed struct {
	*journal.Follower
	state   contract.State
	changes public.Tracker
}

// maxFollowed bounds the cache.
const maxFollowed = 100_000

// events returns the events that a record causes. After an error nothing has changed.
func (p *payments) events(ctx context.Context, r *record.Record) ([]paymentEvent, error) {
	entry, ok := journal.EntryOf(r)
	if !ok {
		return nil, nil
	}
	f := p.running[r.Key]
	if f == nil && journal.IsAside(entry) {
		return nil, nil
	}
	if f == nil {
		var err error
		if f, err = p.load(ctx, r.Key, entry.Sequence-1); err != nil {
			return nil, err
		}
	}
	f.Apply(entry)
	if len(p.running) >= maxFollowed {
		clear(p.running)
	}
	p.running[r.Key] = f
	if f.IsPayment() && f.Idle() || !f.IsPayment() && entry.Kind == record.JournalEnd {
		delete(p.running, r.Key)
	}
	if !f.IsPayment() {
		return nil, nil
	}
	if p.observe(f) == public.Updated {
		return []paymentEvent{{Event: f.Payment().Event(r.Key), updated: true}}, nil
	}
	state := f.Status().State
	if state == f.state && !journal.IsLate(entry) {
		return nil, nil
	}
	skipsReserved := f.state == contract.Received && state == contract.Committed
	now := f.Payment()
	event := paymentEvent{Event: now.Event(r.Key)}
	if state != f.state {
		event.outcomeID = public.OutcomeID(now)
	}
	f.state = state
	// The rules version keeps the chain of an older payment as it was first exported.
	if skipsReserved && now.Terms.Rules != payment.FirstRules {
		return []paymentEvent{{Event: reservedBefore(event.Event)}, event}, nil
	}
	return []paymentEvent{event}, nil
}

// observe compares a payment with what it was before, if the stream has updates.
func (p *payments) observe(f *followed) public.Change {
	if !p.updates {
		return public.Unchanged
	}
	return f.Observe(&f.changes)
}

// reservedBefore returns the event that an atomic transfer implies, because consumers expect RESERVED before each COMMITTED.
func reservedBefore(committed payment.Event) payment.Event {
	reserved := committed
	reserved.State = contract.Reserved
	reserved.Sequence--
	return reserved
}

// load folds the first n entries of a journal.
func (p *payments) load(ctx context.Context, owner int64, n int32) (*followed, error) {
	f := &followed{Follower: &journal.Follower{}}
	if n == 0 {
		return f, nil
	}
	entries, err := p.journal(ctx, owner)
	if err != nil {
		return nil, fmt.Errorf("read the journal of instance %d: %w", owner, err)
	}
	if len(entries) < int(n) {
		p.log.Warn("a journal expired before it was exported, so payment events may be missing", "processInstanceKey", owner)
		return f, nil
	}
	f.Follower = journal.Follow(entries[:n])
	if f.IsPayment() {
		f.state = f.Status().State
		p.observe(f)
	}
	return f, nil
}

// cloudEvent is a CloudEvents 1.0 event in the JSON format. The last two attributes are extensions.
type cloudEvent struct {
	SpecVersion     string          `json:"specversion"`
	ID              string          `json:"id"`
	Source          string          `json:"source"`
	Type            string          `json:"type"`
	Subject         string          `json:"subject"`
	Time            time.Time       `json:"time"`
	DataContentType string          `json:"datacontenttype"`
	Data            json.RawMessage `json:"data"`
	PartitionID     int32           `json:"partitionid"`
	LogPosition     int64           `json:"logposition,string"` // an integer of CloudEvents has 32 bits
}

// addPayments adds events to the chain, at the position of the record that caused them.
func (e *Exporter) addPayments(r *record.Record, events []paymentEvent) {
	for i, event := range events {
		e.link(Item{
			Position: r.Position, ValueType: PaymentEvent, InstanceKey: r.Key, Timestamp: r.Timestamp,
			JSON: e.encodePayment(r, event), PaymentID: event.TransactionID, Implied: i < len(events)-1,
		})
	}
}

func (e *Exporter) encodePayment(r *record.Record, event paymentEvent) []byte {
	data, _ := json.Marshal(event.Event) // strings and numbers only
	if e.options.Mask != nil {
		data = e.options.Mask(data)
	}
	text, _ := json.Marshal(cloudEvent{
		SpecVersion: "1.0", ID: cmp.Or(event.outcomeID, public.EventID(event.TransactionID, r.Key, event.Sequence, r.Timestamp)),
		Source: "/payhub/partitions/" + strconv.Itoa(int(e.stream.Partition)), Type: event.eventType(),
		Subject: event.TransactionID, Time: time.UnixMilli(r.Timestamp).UTC(), DataContentType: "application/json", Data: data,
		PartitionID: e.stream.Partition, LogPosition: r.Position,
	})
	return text
}
