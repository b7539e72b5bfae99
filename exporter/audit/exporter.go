package audit

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"log/slog"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
)

// Options are what audit exporters of a process have in common. Zero numbers mean the values named.
type Options struct {
	// Key signs the chains.
	Key ed25519.PrivateKey
	// Version goes into brokerVersion of each record.
	Version string
	// Mask hides what must not leave the process: it returns the record's JSON without it, in place or anew.
	// The same text must give the same result. nil hides nothing.
	Mask func(json []byte) []byte
	// Now is the time that seals carry; nil is time.Now.
	Now func() time.Time
	// BatchItems and BatchBytes bound what is handed to the sink at once: 5,000 items, 8 MiB.
	BatchItems, BatchBytes int
	// Payments adds an event for each change of a payment's state. The exporter must then be given all JOURNAL events.
	Payments bool
	// Updates adds an event for each other change of a payment with legs, such as a late receipt. It needs Payments.
	Updates bool
	// Keep selects which of the records that the exporter is given go into the stream; nil is all.
	Keep func(*record.Record) bool
}

// Exporter is an export.Exporter that feeds a sink with the audit stream.
type Exporter struct {
	sink     Sink
	packer   Packer // the sink, if it is one
	options  Options
	payments *payments // nil without Options.Payments

	stream    Stream
	head      Head      // of what was made
	delivered Head      // of what the sink holds
	there     Head      // what the sink says it holds from an earlier run, until the chain has come there; else zero
	until     time.Time // and until then at most
	run       string
	first     int64     // sequence of this run's first item, 0 before it
	restored  *Restored // the mark that the first item behind it gets; nil: none is due
	gap       *Gap      // the mark that the next item gets; nil: none is due
	waiting   []Item
	bytes     int
	space     []byte // where the next text goes
}

// New makes an exporter that feeds a sink. The sink belongs to it.
func New(sink Sink, options Options) *Exporter {
	if options.Now == nil {
		options.Now = time.Now
	}
	if options.BatchItems <= 0 {
		options.BatchItems = 5_000
	}
	if options.BatchBytes <= 0 {
		options.BatchBytes = 8 << 20
	}
	packer, _ := sink.(Packer)
	return &Exporter{sink: sink, packer: packer, options: options}
}

var _ export.Exporter = (*Exporter)(nil)

// Configure takes up the chain where the last acknowledgement left it.
func (e *Exporter) Configure(c export.Context) (err error) {
	signer := sha256.Sum256(e.options.Key.Public().(ed25519.PublicKey))
	e.stream = Stream{Exporter: c.ID, Partition: c.Partition, Signer: hex.EncodeToString(signer[:8]), Log: c.Log}
	if e.options.Payments {
		if c.Journal == nil {
			return errors.New("audit: payment events need an engine whose journals can be read")
		}
		e.payments = &payments{journal: c.Journal, log: cmp.Or(c.Log, slog.Default()), running: map[int64]*followed{}}
		e.payments.updates = e.options.Updates
	}
	e.head, err = ReadHead(c.Acknowledged.Metadata)
	e.delivered = e.head
	if r := c.Restored; r != nil && c.Acknowledged.Record <= r.Position {
		e.restored = &Restored{Backup: r.Backup, Position: r.Position, Time: r.Time, By: r.By}
	}
	if g := c.Gap; g != nil {
		// The mark is due until an item behind the gap is acknowledged. Positions cannot tell: filtered records advance them too.
		if before, err := ReadHead(g.Metadata); err == nil && before == e.head {
			e.gap = &Gap{From: g.From, To: g.To}
		}
	}
	var run [8]byte
	_, _ = rand.Read(run[:]) // never fails (crypto/rand)
	e.run = hex.EncodeToString(run[:])
	return err
}

// Open connects the sink.
func (e *Exporter) Open(ctx context.Context) error {
	there, err := e.sink.Open(ctx, e.stream, e.delivered)
	if there.Sequence > e.delivered.Sequence {
		e.there, e.until = there, e.options.Now().Add(holding)
	}
	return err
}

// Close closes the sink.
func (e *Exporter) Close() error { return e.sink.Close() }

// What is kept while it is not known whether the sink has it already is bounded, in bytes and time. After that it is
// delivered: twice is better than late.
const (
	maxHeld = 64 << 20
	holding = 10 * time.Second
)

// Export adds a record to the chain. What waits is delivered before there is too much of it, and an error of
// that leaves the chain as it was.
func (e *Exporter) Export(ctx context.Context, r *record.Record) error {
	if e.bytes >= maxHeld {
		e.there = Head{}
	}
	if e.there.Sequence == 0 && (len(e.waiting) >= e.options.BatchItems || e.bytes >= e.options.BatchBytes) {
		if err := e.deliver(ctx); err != nil {
			return err
		}
	}
	if e.payments != nil {
		events, err := e.payments.events(ctx, r)
		if err != nil {
			return err
		}
		defer e.addPayments(r, events) // behind the record, if that is kept
	}
	if e.options.Keep != nil && !e.options.Keep(r) {
		return nil
	}
	// Nothing may fail half-way through a packed record, or its items would be in the chain twice.
	return record.Expand(r, func(one *record.Record) error {
		text := e.keep(record.AppendEnvelope(e.room(), one, e.stream.Partition, e.options.Version))
		if e.options.Mask != nil {
			text = e.options.Mask(text)
		}
		e.link(Item{
			Position: one.Position, ValueType: one.ValueType, Type: one.Type, Intent: one.Intent,
			InstanceKey: instanceKey(one.Value), Timestamp: one.Timestamp, JSON: text,
		})
		return nil
	})
}

// room gives memory that a text is appended to. Texts share pieces of it, of which each is written once and never again.
func (e *Exporter) room() []byte {
	const piece, usual = 256 << 10, 4 << 10
	if cap(e.space) < usual {
		e.space = make([]byte, 0, piece)
	}
	return e.space
}

// keep takes a text out of the room.
func (e *Exporter) keep(text []byte) []byte {
	e.space = text[len(text):]
	return text[:len(text):len(text)]
}

// link adds an item to the chain. Where the sink's own stream ends, the hash tells whether it holds all that waits as it is:
// then that is not delivered. Else it was written in other words, or payhub was restored from a backup and has
// another history since; both are delivered, and the seal of the run's first item says that payhub went on there.
func (e *Exporter) link(item Item) {
	item.Stream, item.key, item.packer = e.stream, e.options.Key, e.packer
	text := item.JSON
	if e.packer != nil && item.ValueType != PaymentEvent {
		if packed := e.keep(e.packer.Pack(e.room(), item.ValueType, text)); len(packed) > 0 {
			item.Packed = packed
		}
	}
	e.head = Next(e.head, item.Text())
	item.Link = e.head
	mark := e.parts(item.Position)
	if e.first == 0 || mark != nil {
		if e.first == 0 {
			e.first = item.Link.Sequence
		}
		item.Seal = e.seal(item.Link, mark)
	}
	e.waiting, e.bytes = append(e.waiting, item), e.bytes+len(text)
	if e.head.Sequence != e.there.Sequence {
		return
	}
	if e.head == e.there {
		e.first = 0
		e.delivers(len(e.waiting))
	}
	e.there = Head{}
}

// parts gives the mark of a restore if the record is the first behind it. A chain that begins there parts from nothing.
func (e *Exporter) parts(position int64) (mark *Restored) {
	if e.restored == nil || position <= e.restored.Position {
		return nil
	}
	mark, e.restored = e.restored, nil
	if e.head.Sequence == 1 {
		return nil
	}
	return mark
}

// Flush delivers what waits and gives the chain's head to be kept in the log. While it is not known whether the sink
// has it already, the error is export.ErrLater.
func (e *Exporter) Flush(ctx context.Context) ([]byte, error) {
	if e.there.Sequence > 0 && e.options.Now().Before(e.until) {
		return nil, export.ErrLater
	}
	e.there = Head{}
	if err := e.deliver(ctx); err != nil {
		return nil, err
	}
	return appendHead(nil, e.delivered), nil
}

// deliver hands over what waits, in batches with a seal at the end of each.
func (e *Exporter) deliver(ctx context.Context) error {
	for len(e.waiting) > 0 {
		batch := e.waiting[:min(len(e.waiting), e.options.BatchItems)]
		last := &batch[len(batch)-1]
		if last.Seal == nil {
			last.Seal = e.seal(last.Link, nil)
		}
		if err := e.sink.Deliver(ctx, batch); err != nil {
			return err
		}
		e.delivers(len(batch))
	}
	return nil
}

// delivers notes that the sink holds the first items of those that wait.
func (e *Exporter) delivers(count int) {
	for i := range e.waiting[:count] {
		e.bytes -= len(e.waiting[i].JSON)
	}
	e.delivered = e.waiting[count-1].Link
	rest := copy(e.waiting, e.waiting[count:])
	clear(e.waiting[rest:])
	e.waiting = e.waiting[:rest]
}

// seal signs the chain up to a link, and the mark of a restore if that stands there.
func (e *Exporter) seal(at Link, restored *Restored) *Seal {
	s := &Seal{Exporter: e.stream.Exporter, Run: e.run, First: e.first, Time: e.options.Now().UnixMilli(), Restored: restored, Gap: e.gap}
	e.gap = nil // the first item of a run is always sealed
	s.Signature = ed25519.Sign(e.options.Key, s.Text(e.stream.Partition, at))
	return s
}
