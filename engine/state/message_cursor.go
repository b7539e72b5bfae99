package state

import (
	"slices"

	"github.com/payhub/payhub/engine/record"
)

// messageCursorStep is the fewest messages that a cursor moves by. A correlation key with fewer messages needs no row.
const messageCursorStep = 4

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
func NextMessage(v *View, tenant, name, correlationKey, processID string, now int64) (next *Message) {
	b := messageBuffer{v, tenant, name, correlationKey}
	b.scan(b.cursor(processID), func(key int64) bool {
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

func (b messageBuffer) cursors() []messageCursor {
	if row, ok := load[messageCursors](b.view, b.key(tableMessageCursor)); ok {
		return row.list
	}
	return nil
}

// cursor returns the message key at which a search for a process begins.
func (b messageBuffer) cursor(processID string) int64 {
	for _, cursor := range b.cursors() {
		if cursor.processID == processID {
			return cursor.from
		}
	}
	return 0
}

func (b messageBuffer) putCursor(processID string, from int64) {
	others := slices.DeleteFunc(b.cursors(), func(cursor messageCursor) bool { return cursor.processID == processID })
	row := messageCursors{list: append(others, messageCursor{processID, from})}
	b.view.overlay.put(b.key(tableMessageCursor), b.view.overlay.encode(&row))
}

// advanceCursor moves the cursor of a process past the messages that it has had.
func (b messageBuffer) advanceCursor(processID string) {
	from, passed := b.cursor(processID), 0
	b.scan(from, func(key int64) bool {
		if !b.view.MessageCorrelated(key, processID) {
			return false
		}
		from, passed = key+1, passed+1
		return true
	})
	if passed >= messageCursorStep {
		b.putCursor(processID, from)
	}
}

// rewindCursor makes a search find a message again that its process has rejected.
func (b messageBuffer) rewindCursor(processID string, message int64) {
	if message < b.cursor(processID) {
		b.putCursor(processID, message)
	}
}

// dropCursors deletes the cursors of a buffer if the deleted message was its last one.
func (b messageBuffer) dropCursors(deleted int64) {
	if !b.view.has(b.key(tableMessageCursor)) {
		return
	}
	// The oldest messages usually expire first. Searching the later ones first avoids a scan over the tombstones of the earlier ones.
	if !b.hasFrom(deleted) && !b.hasFrom(0) {
		b.view.overlay.remove(b.key(tableMessageCursor))
	}
}

// hasFrom reports whether a buffer has a message with a key of at least from.
func (b messageBuffer) hasFrom(from int64) (found bool) {
	b.scan(from, func(int64) bool {
		found = true
		return false
	})
	return found
}
