package audit

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
)

// Hash is the hash of a chain up to an item.
type Hash [sha256.Size]byte

// String writes the hash in base64url without padding, 43 characters.
func (h Hash) String() string { return base64.RawURLEncoding.EncodeToString(h[:]) }

// ParseHash reads what String wrote.
func ParseHash(text string) (h Hash, err error) {
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(b) != len(h) {
		return h, fmt.Errorf("audit: %q is not a chain hash", text)
	}
	return Hash(b), nil
}

// Link is an item's place in the chain of its stream.
type Link struct {
	// Sequence counts the items of the stream from 1, without gaps, whatever a filter leaves out.
	Sequence int64
	// Hash is over the hash before, the sequence and the hash of the item's text: see Next.
	Hash Hash
}

// Head is the last link of a chain; its zero value is the head of an empty one.
type Head = Link

// Next is the link of the item after head.
func Next(head Head, text []byte) Link { return NextOf(head, sha256.Sum256(text)) }

// NextOf is Next for whoever has only the SHA-256 of the item's text: SHA-256 over the hash of head (32 bytes), the
// new sequence (8 bytes, big endian) and that hash (32 bytes).
func NextOf(head Head, sum Hash) Link {
	next := Link{Sequence: head.Sequence + 1}
	var text [len(head.Hash) + 8 + len(sum)]byte
	copy(text[:], head.Hash[:])
	binary.BigEndian.PutUint64(text[len(head.Hash):], uint64(next.Sequence))
	copy(text[len(head.Hash)+8:], sum[:])
	next.Hash = sha256.Sum256(text[:])
	return next
}

// appendHead codes a head as exporter metadata.
func appendHead(dst []byte, h Head) []byte {
	return append(binary.BigEndian.AppendUint64(dst, uint64(h.Sequence)), h.Hash[:]...)
}

// errMetadata means that an acknowledgement was not written by an audit exporter.
var errMetadata = errors.New("audit: the metadata of the last acknowledgement is not a chain head: another kind of exporter had this id; give this one an id of its own")

// ReadHead reads what Exporter keeps in the engine's log with each acknowledgement; nothing is the head of an
// empty chain.
func ReadHead(metadata []byte) (h Head, err error) {
	if len(metadata) == 0 {
		return h, nil
	}
	if len(metadata) != 8+len(h.Hash) {
		return h, errMetadata
	}
	h.Sequence = int64(binary.BigEndian.Uint64(metadata))
	copy(h.Hash[:], metadata[8:])
	return h, nil
}
