package ops

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/klauspost/compress/zstd"
)

// PaymentEvent is a change of a payment. Its Progress is that of the journal entry that made the change.
type PaymentEvent struct {
	Progress
	InstanceKey int64 `json:"instance"`
	// Updated is true if the payment's state is that of its previous event.
	Updated bool `json:"updated,omitempty"`
	// Tenants let a reader skip the events of others without decoding their snapshots.
	Tenants []string `json:"tenants"`
	// BatchOf is the tenant of an event that is about a batch, and whose snapshot is a [BatchSnapshot]. Such an event has no Tenants, so
	// an earlier release skips it.
	BatchOf string `json:"batchOf,omitempty"`
	// TraceParent is that of the request that has ordered the payment, if it had one.
	TraceParent string `json:"traceparent,omitempty"`
	// Snapshot is the folded journal after the change, as JSON.
	Snapshot []byte `json:"-"`

	// These are set only while the event is being written.
	topics    []int64
	isCompact bool
}

// EventBlock is a run of events of one partition. The snapshots repeat each other, so they are compressed together: a line with the
// JSON array of the events, then a line for each snapshot, in one zstd frame.
type EventBlock struct {
	frame   []byte
	decoder *zstd.Decoder
}

// blockCodec is safe for concurrent use.
type blockCodec struct {
	plain, compact *zstd.Encoder
	decoder        *zstd.Decoder
}

func newBlockCodec() blockCodec {
	return blockCodec{plain: newEncoder(), compact: newEncoder(zstd.WithEncoderDict(compactDictionary)), decoder: newDecoder()}
}

func (c blockCodec) encode(events []PaymentEvent) []byte {
	index, _ := json.Marshal(events) // strings and numbers only
	lines, encoder := [][]byte{index}, c.plain
	for _, e := range events {
		lines = append(lines, e.Snapshot)
		if e.isCompact { // The dictionary halves the small blocks of a quiet partition.
			encoder = c.compact
		}
	}
	return encoder.EncodeAll(bytes.Join(lines, []byte("\n")), nil)
}

// Events decodes the block.
func (b EventBlock) Events() (events []PaymentEvent, err error) {
	text, err := b.decoder.DecodeAll(b.frame, nil)
	index, text, _ := bytes.Cut(text, []byte("\n"))
	if err == nil {
		err = json.Unmarshal(index, &events)
	}
	if err != nil {
		return nil, fmt.Errorf("operations store: a block of events is corrupt: %w", err)
	}
	for i := range events {
		events[i].Snapshot, text, _ = bytes.Cut(text, []byte("\n"))
	}
	return events, nil
}
