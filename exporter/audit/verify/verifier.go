// Package verify tells whether what a sink holds of the audit stream is all that payhub sent, as it was sent
// (docs/guides/integrate/audit.md). The Verifier is fed with items by the reader of a topic, files or an
// index; it reads nothing itself, and it needs the public key only.
//
// This package is not part of the supported API, and may change in any release.
package verify

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/exporter/audit"
)

// Item is one item of the audit stream as a reader found it.
type Item struct {
	// Partition is the engine's partition that the record names, and Time when it was decided, ms since the epoch;
	// see Describe.
	Partition int32
	Time      int64
	// JSON is the record without the fields of the chain. The verifier does not keep it.
	JSON []byte
	// Packed is the record as it was sent, if that was not the JSON.
	Packed []byte
	// Link and Seal are what the sink gives along; Seal is nil for most items.
	Link audit.Link
	Seal *audit.Seal
	// Omitted says what a sink left out of a record that was too big for it; nil: JSON is all of it.
	Omitted *audit.Omitted
	// Track numbers, from 1, what keeps the order in which it was written: a partition of a topic, the files of a
	// stream. Items of one track are fed in that order. 0 is a sink that keeps none, such as an index.
	Track int32
	// Contiguous tells that a run writes all its items to this one track, so that a delivery that is cut off leaves no hole.
	Contiguous bool
	// Cut tells that the track's beginning was deleted because of its age.
	Cut bool
	// Broken says what and where something is that is no item; then there is nothing else.
	Broken string
}

// Describe reads from a record's JSON what the verifier must know of it.
func (i *Item) Describe() error {
	var envelope struct {
		PartitionID int32     `json:"partitionId"`
		Timestamp   int64     `json:"timestamp"`
		Time        time.Time `json:"time"` // of a payment event
	}
	// payhub writes the partition first and the time after the value; reading all of it takes ten times as long.
	if text, ok := bytes.CutPrefix(i.JSON, []byte(`{"partitionId":`)); ok {
		envelope.PartitionID = int32(leadingNumber(text))
	}
	if at := bytes.LastIndex(i.JSON, []byte(`,"timestamp":`)); at >= 0 {
		envelope.Timestamp = leadingNumber(i.JSON[at+len(`,"timestamp":`):])
	}
	if envelope.PartitionID == 0 || envelope.Timestamp == 0 {
		if err := json.Unmarshal(i.JSON, &envelope); err != nil {
			return fmt.Errorf("verify: no record: %w", err)
		}
	}
	if envelope.PartitionID <= 0 {
		return errors.New("verify: no record: it names no partition")
	}
	if envelope.Timestamp == 0 && !envelope.Time.IsZero() {
		envelope.Timestamp = envelope.Time.UnixMilli()
	}
	i.Partition, i.Time = envelope.PartitionID, envelope.Timestamp
	return nil
}

// sum gives the SHA-256 of the whole record, and whether payhub vouches for what is left of a shortened one.
func (i *Item) sum(keys []ed25519.PublicKey) (audit.Hash, bool) {
	text := i.JSON
	if i.Packed != nil {
		text = i.Packed
	}
	if i.Omitted == nil {
		return sha256.Sum256(text), true
	}
	sum, err := audit.ParseHash(i.Omitted.Hash)
	return sum, err == nil && slices.ContainsFunc(keys, func(key ed25519.PublicKey) bool { return i.Omitted.Valid(key, i.Partition, i.Link, text) })
}

// leadingNumber reads the digits that a text begins with; 0 if there are none or too many.
func leadingNumber(text []byte) (n int64) {
	for i, c := range text {
		if c < '0' || c > '9' {
			return n
		}
		if i == 18 {
			return 0
		}
		n = 10*n + int64(c-'0')
	}
	return 0
}

// Options say what to verify against.
type Options struct {
	// Key is the public key of the payhub that made the streams.
	Key ed25519.PublicKey
	// Keys are further keys that may have signed, such as those that nodes used before they agreed on one.
	Keys []ed25519.PublicKey
	// Exporter is the id of the exporter; "" takes that of the first valid seal of each stream.
	Exporter string
	// Heads are the heads that the engine has acknowledged, by partition, asked for before the sink was read.
	// Without the head of a stream nobody can tell whether its end is missing.
	Heads map[int32]audit.Head
	// From is the sequence from which on the streams should be complete; 0 is where they begin: at 1, or at what is
	// left where the beginning was deleted because of its age.
	From int64
	// Since demands every record from this time on, in ms since the epoch. Older records are not verified, and an expiry excuses
	// no missing one. From takes precedence.
	Since int64
	// Counts is told each item that counts, in order within its stream, once nothing can change that; nil: nobody.
	Counts func(partition int32, link audit.Link)
	// Window is how many items are kept in memory for each stream, at least, to compare what comes again after a
	// restart: 131,072.
	Window int
	// BatchItems is the most that payhub delivers at once: 10,000, which is twice the default of audit.Options.
	BatchItems int
}

// Verifier judges any number of streams at once. Items may come in any order as long as an item comes at most
// Window items away from its place: see Merge.
type Verifier struct {
	options Options
	streams map[int32]*stream
	astray  []Finding
}

// New makes a verifier.
func New(options Options) *Verifier {
	if options.Window <= 0 {
		options.Window = 1 << 17
	}
	if options.BatchItems <= 0 {
		options.BatchItems = 10_000
	}
	if options.Key != nil {
		options.Keys = append([]ed25519.PublicKey{options.Key}, options.Keys...)
	}
	return &Verifier{options: options, streams: map[int32]*stream{}}
}

// Add takes an item.
func (v *Verifier) Add(item *Item) {
	if item.Broken != "" {
		v.astray = append(v.astray, Finding{Kind: Unreadable, Detail: item.Broken})
		return
	}
	s := v.streams[item.Partition]
	if s == nil {
		s = newStream(&v.options, item.Partition)
		v.streams[item.Partition] = s
	}
	s.add(item)
}

// Report ends the verification and gives what was found, by partition. A stream of which there is a head and not
// one item is truncated.
func (v *Verifier) Report() Report {
	for partition, head := range v.options.Heads {
		if v.streams[partition] == nil && head.Sequence > 0 {
			v.streams[partition] = newStream(&v.options, partition)
		}
	}
	report := Report{Streams: []Stream{}, Astray: v.astray, Complete: len(v.astray) == 0}
	for _, s := range v.streams {
		report.Streams = append(report.Streams, s.finish())
	}
	slices.SortFunc(report.Streams, func(a, b Stream) int { return int(a.Partition - b.Partition) })
	for i := range report.Streams {
		report.Complete = report.Complete && report.Streams[i].Complete
	}
	return report
}
