package state

import (
	"encoding/binary"

	"github.com/payhub/payhub/engine/record"
)

// Meta is what a partition counts.
type Meta struct {
	NextPosition int64  // of the next record, from 1
	NextKey      int64  // counter part of the next key, from 1
	Now          int64  // time of the last decision, ms since the epoch
	FollowUps    uint64 // number of follow-up commands ever put off
}

// Fields implements the row codec.
func (m *Meta) Fields(c *record.Codec) {
	c.Int(&m.NextPosition)
	c.Int(&m.NextKey)
	c.Int(&m.Now)
	c.Uint(&m.FollowUps)
}

// Meta reads the counters; a partition without any starts at 1.
func (v *View) Meta() Meta {
	if m, ok := load[Meta](v, v.key(tableMeta)); ok {
		return *m
	}
	return Meta{NextPosition: 1, NextKey: 1}
}

// PutMeta writes the counters.
func (t *Tables) PutMeta(m *Meta) { t.overlay.put(t.key(tableMeta), t.overlay.encode(m)) }

// formatKey is the key of the row with the partition's data format, beside record.HashRowKey. There is none while it is the first.
const formatKey = "\x00format"

// Format is the data format that the partition writes, from the entry of its log on that has put this row: every replica switches at
// the same place, whoever leads. What depends on the format, in a decision and in the form of a batch, asks here and nowhere else.
func (v *View) Format() int {
	if v.format != 0 {
		return v.format
	}
	format := v.readFormat()
	if v.overlay == nil { // Others change the store under such a view.
		return format
	}
	if _, isUncommitted := v.overlay.Own([]byte(formatKey)); !isUncommitted {
		v.format = format
	}
	return format
}

func (v *View) readFormat() int {
	value, found := v.reader.Get([]byte(formatKey))
	if !found {
		return 1
	}
	format, _ := binary.Uvarint(value)
	return int(format)
}

// PutFormat writes the data format.
func (t *Tables) PutFormat(format int) {
	t.format = 0
	t.overlay.put([]byte(formatKey), binary.AppendUvarint(nil, uint64(format)))
}

// restoredKey is the key of the row with the time of the partition's last restore.
const restoredKey = "\x00restored"

// RestoredAt is when the partition was last restored from a backup, in ms since the epoch; 0 if it never was.
func (v *View) RestoredAt() int64 {
	value, _ := v.reader.Get([]byte(restoredKey))
	at, _ := binary.Varint(value)
	return at
}

// RestoredFrom is the first position that was written after the last restore; 0 if that is not known.
func (v *View) RestoredFrom() int64 {
	value, _ := v.reader.Get([]byte(restoredKey))
	_, length := binary.Varint(value)
	position, _ := binary.Varint(value[max(length, 0):])
	return position
}

// PutRestore writes the time of a restore, and the first position after its backup. Earlier releases read only the time.
func (t *Tables) PutRestore(at, position int64) {
	t.overlay.put([]byte(restoredKey), binary.AppendVarint(binary.AppendVarint(nil, at), position))
}

// PutRestoredAt writes the time of a restore.
func (t *Tables) PutRestoredAt(at int64) {
	t.overlay.put([]byte(restoredKey), binary.AppendVarint(nil, at))
}

// LastHash is the hash of the last applied batch.
func (v *View) LastHash() (hash [record.HashSize]byte) {
	if value, ok := v.reader.Get([]byte(record.HashRowKey)); ok {
		copy(hash[:], value)
	}
	return hash
}
