package ops

import "strings"

// historyTailSize is the most bytes in histories.events, which every append rewrites. A longer tail moves to history_parts.
const historyTailSize = 64 << 10

// wholeHistory is the SQL expression for the text of the history in a row of histories. Scan it into a historyText.
const wholeHistory = `CASE WHEN parts_size = 0 THEN events ELSE (SELECT string_agg(p.events, '' ORDER BY p.byte_offset)
	FROM history_parts AS p WHERE p.instance_key = histories.instance_key) || events END`

// historySize has the sizes of a stored history in bytes.
type historySize struct {
	parts, tail int
	shortened   int // of the whole history after it was last shortened; 0 if it never was
}

// historySizes reads the sizes of the histories that grow or end. It skips new instances with a short history, which are most.
func (t *transaction) historySizes(c *Changes) map[int64]historySize {
	var keys []int64
	for key, change := range c.Instances {
		if change.New == nil || len(change.Events) > historyTailSize {
			keys = append(keys, key)
		}
	}
	sizes := make(map[int64]historySize, len(keys))
	const query = "SELECT instance_key, parts_size, octet_length(events), shortened_size FROM histories WHERE instance_key"
	t.keyed(query, keys, func(r row) error {
		var key int64
		var size historySize
		err := r.Scan(&key, &size.parts, &size.tail, &size.shortened)
		sizes[key] = size
		return err
	})
	return sizes
}

// history appends the events of a change to the history of an instance. It ignores an instance whose start the store never saw.
func (t *transaction) history(key int64, change *InstanceChange, sizes map[int64]historySize) {
	size, stored := sizes[key]
	if !stored && change.New == nil && !change.Early {
		return
	}
	lines := strings.ReplaceAll(storable(string(change.Events)), packedLines, "\uFFFD") // A job's type can have any character.
	total := size.parts + size.tail + len(lines)
	ended := change.State != Active
	switch {
	case total > shortenFrom(size.shortened), ended && total > mostHistory:
		t.rewriteHistory(key, change, lines, size)
	case size.tail+len(lines) > historyTailSize:
		t.appendHistory(key, change.LastKey, lines)
		t.exec(`INSERT INTO history_parts (instance_key, byte_offset, events)
			SELECT instance_key, parts_size, events FROM histories WHERE instance_key = ?`, key)
		t.exec("UPDATE histories SET parts_size = parts_size + octet_length(events), events = '' WHERE instance_key = ?", key)
	case t.packers[key] != nil && lines != "":
		t.appendHistory(key, change.LastKey, packHistory(t.packers[key], lines, size))
	case lines != "" || !stored:
		t.appendHistory(key, change.LastKey, lines)
	}
}

// appendHistory appends lines to the tail of a history. The row of a new instance may exist already, because the engine
// sets the first variables before it activates the instance.
func (t *transaction) appendHistory(key, lastKey int64, lines string) {
	t.execRow(`INSERT INTO histories (instance_key, last_key, events) VALUES (?, ?, ?) ON CONFLICT (instance_key) DO UPDATE SET
		events = histories.events || excluded.events,
		last_key = CASE WHEN histories.last_key < excluded.last_key THEN excluded.last_key ELSE histories.last_key END`, 1,
		key, max(key, lastKey), lines)
}

// rewriteHistory reads a history, extends and shortens it, and stores it as one part.
func (t *transaction) rewriteHistory(key int64, change *InstanceChange, lines string, size historySize) {
	var text string
	t.each("SELECT "+wholeHistory+" FROM histories WHERE instance_key = ?", []any{key}, func(r row) error {
		return r.Scan((*historyText)(&text))
	})
	text, shortened := extendHistory(text, lines, size.shortened, key)
	if change.State != Active && len(text) > mostHistory {
		text = shortenHistory(text, key)
		shortened = len(text)
	}
	t.appendHistory(key, change.LastKey, "")
	t.exec("DELETE FROM history_parts WHERE instance_key = ?", key)
	t.exec("INSERT INTO history_parts (instance_key, byte_offset, events) VALUES (?, 0, ?)", key, text)
	t.exec("UPDATE histories SET events = '', parts_size = ?, shortened_size = ? WHERE instance_key = ?", len(text), shortened, key)
}
