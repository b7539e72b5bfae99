package logarchive

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
)

// The content of a checksum frame is a skippable frame of Zstandard, which the readers of all releases decompress to no entries:
//
//	magic (4 bytes) | length (4) | span.after (8) | span.last (8) | SHA-256 of these, and of the next frame's tag and content (32)
const (
	skippableMagic = 0x184D2A50
	spanOffset     = 8
	checksumSize   = spanOffset + 16 + sha256.Size
)

// span is the entries of a log whose index is in (after, last].
type span struct{ after, last uint64 }

func checksumOf(covered span, tag uint64, content []byte) []byte {
	header := binary.LittleEndian.AppendUint32(nil, skippableMagic)
	header = binary.LittleEndian.AppendUint32(header, checksumSize-spanOffset)
	header = binary.LittleEndian.AppendUint64(header, covered.after)
	header = binary.LittleEndian.AppendUint64(header, covered.last)
	sum := sha256.New()
	sum.Write(header)
	sum.Write(binary.AppendUvarint(nil, tag))
	sum.Write(content)
	return sum.Sum(header)
}

// spansOf verifies the stored bytes of a segment or a pack that ends at an index, and returns which entries it has. An earlier release
// wrote no checksums, so its frames count for all entries up to the next checksum. The only error is errDamaged.
func spansOf(object []byte, last uint64) (spans []span, err error) {
	var checksum []byte
	endsUnchecked := false
	err = eachFrame(object, func(tag uint64, content []byte) error {
		switch {
		case checksum != nil:
			covered := span{binary.LittleEndian.Uint64(checksum[spanOffset:]), binary.LittleEndian.Uint64(checksum[spanOffset+8:])}
			if !bytes.Equal(checksum, checksumOf(covered, tag, content)) {
				return errDamaged
			}
			if endsUnchecked {
				covered.after = 0
			}
			spans, checksum, endsUnchecked = appendSpan(spans, covered), nil, false
		case tag == tagChecksum && len(content) == checksumSize:
			checksum = content
		case isChecksum(content), tag != tagPlain && tag != tagEncrypted:
			return errDamaged
		default:
			endsUnchecked = true
		}
		return nil
	})
	if endsUnchecked {
		spans = append(spans, span{last: last})
	}
	isTruncated := checksum != nil || len(spans) == 0 || spans[len(spans)-1].last != last
	if err != nil || isTruncated {
		return nil, errDamaged
	}
	return spans, nil
}

func isChecksum(content []byte) bool {
	return len(content) == checksumSize && binary.LittleEndian.Uint32(content) == skippableMagic
}

// appendSpan joins adjacent spans, so that an intact pack takes little memory.
func appendSpan(spans []span, next span) []span {
	if n := len(spans); n > 0 && spans[n-1].last == next.after {
		spans[n-1].last = next.last
		return spans
	}
	return append(spans, next)
}
