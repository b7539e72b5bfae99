package audit

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
)

// Omitted says what a sink left out of a record that is too big for the place it writes to. With it the chain can be
// checked all the same (NextOf), and whoever finds the record elsewhere can tell that it is the one.
type Omitted struct {
	// Fields are the fields of the record's value that are missing, in alphabetical order.
	Fields []string `json:"fields"`
	// Bytes is the size of the whole record's text.
	Bytes int `json:"bytes"`
	// Hash is the SHA-256 of the whole record's text.
	Hash string `json:"sha256"`
	// Signature is Ed25519 over the item's place and what is left of its text: without it, anybody could put any text in
	// the place of a record and call it shortened.
	Signature []byte `json:"signature"`
}

// shortenedText is what the signature covers.
func shortenedText(partition int32, at Link, left []byte) []byte {
	return fmt.Appendf(nil, "payhub audit shortened 1\n%d %d %s\n%s", partition, at.Sequence, at.Hash, Hash(sha256.Sum256(left)))
}

// Valid tells whether the holder of a key left this of the record at a place of the chain. The chain itself is checked
// with NextOf and Hash.
func (o *Omitted) Valid(key ed25519.PublicKey, partition int32, at Link, left []byte) bool {
	return ed25519.Verify(key, shortenedText(partition, at, left), o.Signature)
}

// largestKept is the size up to which a field of a value stays, in bytes.
const largestKept = 512

// Shorten gives the item's text without the large fields of the record's value, and what is missing.
func (i *Item) Shorten() ([]byte, *Omitted, error) {
	sum := sha256.Sum256(i.Text())
	omitted := &Omitted{Bytes: len(i.Text()), Hash: Hash(sum).String()}
	var record struct {
		Value json.RawMessage `json:"value"`
		Data  json.RawMessage `json:"data"`
	}
	if err := json.Unmarshal(i.JSON, &record); err != nil {
		return nil, nil, err
	}
	if i.ValueType == PaymentEvent {
		record.Value = record.Data
	}
	fields := map[string]json.RawMessage{}
	if err := json.Unmarshal(record.Value, &fields); err != nil {
		return nil, nil, err
	}
	for name, text := range fields {
		if len(text) > largestKept {
			omitted.Fields = append(omitted.Fields, name)
			delete(fields, name)
		}
	}
	slices.Sort(omitted.Fields)
	value, err := json.Marshal(fields)
	if err != nil {
		return nil, nil, err
	}
	left := bytes.Replace(i.JSON, record.Value, value, 1)
	if i.Packed != nil {
		left = i.packer.Pack(nil, i.ValueType, left)
	}
	if i.key != nil {
		omitted.Signature = ed25519.Sign(i.key, shortenedText(i.Stream.Partition, i.Link, left))
	}
	return left, omitted, nil
}
