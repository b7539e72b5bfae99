package feed

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"maps"
	"slices"

	"github.com/payhub/payhub/internal/ops"
)

// Cursor is a place in the feed, by partition. A partition that it lacks is read from the beginning.
type Cursor map[int32]mark

// mark is the last event of a partition that was read, with the partition's epoch at that time.
type mark struct {
	ops.Progress
	epoch int64
}

// cursorFormat is the first byte of an encoded cursor. Four varints for each partition and a CRC-32 follow.
const cursorFormat = 1

var errNoCursor = errors.New("this is not a cursor of the event feed")

// String encodes the cursor for a URL.
func (c Cursor) String() string {
	data := []byte{cursorFormat}
	for _, partition := range slices.Sorted(maps.Keys(c)) {
		at := c[partition]
		for _, n := range []int64{int64(partition), at.Position, at.Timestamp, at.epoch} {
			data = binary.AppendVarint(data, n)
		}
	}
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(data, crc32.ChecksumIEEE(data)))
}

// ParseCursor decodes the result of [Cursor.String]. It rejects a truncated or mistyped one.
func ParseCursor(text string) (Cursor, error) {
	data, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(data) <= crc32.Size {
		return nil, errNoCursor
	}
	cursor := Cursor{}
	for data = data[1 : len(data)-crc32.Size]; len(data) > 0; {
		var fields [4]int64
		for i := range fields {
			n, size := binary.Varint(data)
			if size <= 0 {
				return nil, errNoCursor
			}
			fields[i], data = n, data[size:]
		}
		cursor[int32(fields[0])] = mark{ops.Progress{Position: fields[1], Timestamp: fields[2]}, fields[3]}
	}
	if cursor.String() != text { // this checks the format and the checksum
		return nil, errNoCursor
	}
	return cursor, nil
}
