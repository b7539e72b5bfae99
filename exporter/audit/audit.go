// Package audit makes the audit stream: what every sink outside of payhub is sent. It writes records as the
// JSON that consumers of Zeebe's exporters read, masks what must not leave the process, numbers the items and
// chains them by hash, and signs the chain now and then, so that whoever reads a sink can tell whether
// something is missing, repeated or altered (docs/guides/integrate/audit.md).
//
// A Sink only carries items; Exporter gathers them, hands them over in batches and keeps the head of the
// chain in the engine's log with each acknowledgement.
package audit

import (
	"context"
	"crypto/ed25519"
	"log/slog"

	"github.com/payhub/payhub/engine/record"
)

// Sink carries items to some place outside: a topic, an index, files. One goroutine calls it: Open, Deliver any
// number of times, Close. After an error the same call comes again, later each time.
type Sink interface {
	// Open connects. A sink that knows for sure what it holds of the stream already gives the head of that, so
	// that nothing is delivered twice; any other gives what it was given.
	Open(ctx context.Context, s Stream, acknowledged Head) (Head, error)
	// Deliver returns when all items are durable at the other side. After an error it is called again with the
	// same items, and it may have delivered some of them: those are repeats, which readers can tell.
	Deliver(ctx context.Context, items []Item) error
	// Close gives back what Open took.
	Close() error
}

// Packer is a Sink that sends records in another form than JSON.
type Packer interface {
	Sink
	// Pack appends a record in that form; where it appends nothing, the JSON is sent. It is called after Open, and must give the
	// same for the same text, so that what is sent again is known again.
	Pack(dst []byte, valueType record.ValueType, json []byte) []byte
}

// Stream names a chain: the records of one partition as one exporter emits them.
type Stream struct {
	// Exporter is the exporter's id in the configuration.
	Exporter string
	// Partition is the engine's partition.
	Partition int32
	// Signer tells streams of one name apart: 16 hexadecimal digits that stand for the key that signs it, which is
	// made with the data that the stream comes from.
	Signer string
	// Log is where a sink says what an operator should know; nil in tests that do not care.
	Log *slog.Logger
}

// Item is one record on its way out.
type Item struct {
	Stream Stream
	// Position is the record's in its partition.
	Position int64
	// ValueType, Type and Intent say what the record is.
	ValueType record.ValueType
	Type      record.Type
	Intent    record.Intent
	// InstanceKey is the process instance that the record is about, 0 if none.
	InstanceKey int64
	// PaymentID is the transaction id of a PaymentEvent, else empty.
	PaymentID string
	// Implied marks a PaymentEvent that is followed by another one with the same Position.
	Implied bool
	// Timestamp is when the record was decided, ms since the epoch.
	Timestamp int64
	// JSON is the record as Zeebe's exporters write it, without anything of the chain. It must not be changed.
	JSON []byte
	// Packed is the record as a Packer sends it; nil: JSON is sent.
	Packed []byte
	// Link is the item's place in the chain.
	Link Link
	// Seal signs the chain up to this item; nil on most.
	Seal *Seal

	key    ed25519.PrivateKey // signs what Shorten leaves
	packer Packer             // of Packed
}

// Text is what is sent of the record, and hashed.
func (i *Item) Text() []byte {
	if i.Packed != nil {
		return i.Packed
	}
	return i.JSON
}
