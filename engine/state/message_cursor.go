package state

import (
	"slices"

	"github.com/payhub/payhub/engine/record"
)

const (
	// messageCursorFormat is the data format from which cursors are stored.
	messageCursorFormat = 5
	// messageCursorStep is the fewest messages that a cursor moves by. A correlation key with fewer messages needs no row.
	messageCursorStep = 4
)

// messageCursor lets a search of a message buffer skip what a process has had. A message stays buffered for its whole TTL, so
// without a cursor each search would read all earlier messages of its correlation key.
//
// Invariant: every buffered message with a key below from is correlated to the process.
type messageCursor struct {
	processID string
	from      int64
}

// messageCursors is the row of one buffer, which is the messages of one name and correlation key. It is deleted with the last of them.
type messageCursors struct{ list []messageCursor }

// Fields implements the row codec.
func (r *messageCursors) Fields(c *record.Codec) {
	record.List(c, &r.list, func(cursor *messageCursor, c *record.Codec) {
		c.String(&cursor.processID)
		c.Int(&cursor.from)
	})
}

// NextMessage finds the oldest buffered message of a name and correlation key that a process has not had and whose TTL lasts beyond
// now; nil if there is none.
func (v *View) NextMessage(tenant, name, correlationKey, processID string, now int64) (next *Message) {
	b := messageBuffer{tenant, name, correlationKey}
	v.scanBuffer(b, v.messageCursor(b, processID), func(key int64) bool {
		if v.MessageCorrelated(key, processID) {
			return true
		}
		if m := v.Message(key); m != nil && m.Deadline > now {
			next = m
		}
		return next == nil
	})
	return next
}

func (v *View) messageCursors(b messageBuffer) []messageCursor {
	if row, ok := load[messageCursors](v, v.bufferKey(tableMessageCursor, b)); ok {
		return row.list
	}
	return nil
}

// messageCursor returns the message key at which a search for a process begins.
func (v *View) messageCursor(b messageBuffer, processID string) int64 {
	for _, cursor := range v.messageCursors(b) {
		if cursor.processID == processID {
			return cursor.from
		}
	}
	return 0
}

func (t *Tables) putMessageCursor(b messageBuffer, processID string, from int64) {
	others := slices.DeleteFunc(t.messageCursors(b), func(cursor messageCursor) bool { return cursor.processID == processID })
	row := messageCursors{list: append(others, messageCursor{processID, from})}
	t.overlay.put(t.bufferKey(tableMessageCursor, b), t.overlay.encode(&row))
}

// advanceMessageCursor moves the cursor of a process past the messages that it has had.
func (t *Tables) advanceMessageCursor(b messageBuffer, processID string) {
	if t.Format() < messageCursorFormat {
		return
	}
	from, passed := t.messageCursor(b, processID), 0
	t.scanBuffer(b, from, func(key int64) bool {
		if !t.MessageCorrelated(key, processID) {
			return false
		}
		from, passed = key+1, passed+1
		return true
	})
	if passed >= messageCursorStep {
		t.putMessageCursor(b, processID, from)
	}
}

// rewindMessageCursor makes a search find a message again that its process has rejected.
func (t *Tables) rewindMessageCursor(m *Message, processID string) {
	if m.Key < t.messageCursor(m.buffer(), processID) {
		t.putMessageCursor(m.buffer(), processID, m.Key)
	}
}

// dropMessageCursors deletes the cursors of a buffer if the deleted message was its last one.
func (t *Tables) dropMessageCursors(deleted *Message) {
	b := deleted.buffer()
	if !t.has(t.bufferKey(tableMessageCursor, b)) {
		return
	}
	// The oldest messages usually expire first. Searching the later ones first avoids a scan over the tombstones of the earlier ones.
	if !t.buffersFrom(b, deleted.Key) && !t.buffersFrom(b, 0) {
		t.overlay.remove(t.bufferKey(tableMessageCursor, b))
	}
}

// buffersFrom reports whether a buffer has a message with a key of at least from.
func (v *View) buffersFrom(b messageBuffer, from int64) (found bool) {
	v.scanBuffer(b, from, func(int64) bool {
		found = true
		return false
	})
	return found
}
