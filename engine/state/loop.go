package state

import "github.com/payhub/payhub/engine/record"

// Loop is the progress of a multi-instance body. Its Flows count the iterations that have not begun.
type Loop struct {
	Counter    int32 // of a body, the iterations begun; of the activity in it, its own number, from 1
	Completed  int32
	Terminated int32
	Fulfilled  bool // of an ad-hoc sub-process: its job worker has declared it complete
}

func (l *Loop) fields(c *record.Codec) {
	c.Int32(&l.Counter)
	c.Int32(&l.Completed)
	c.Int32(&l.Terminated)
	c.Bool(&l.Fulfilled)
}

// LoopItem is an item of a body's input collection as JSON, counted from 1.
func (v *View) LoopItem(body int64, counter int32) []byte {
	item, _ := v.reader.Get(v.key(tableLoopItem).num(body).num(int64(counter)))
	return item
}

// InsertLoopItem stores an item of a body's input collection.
func (t *Tables) InsertLoopItem(body int64, counter int32, item []byte) {
	t.overlay.insert(t.key(tableLoopItem).num(body).num(int64(counter)), item)
}

// DeleteLoopItems removes the input collection of a body.
func (t *Tables) DeleteLoopItems(body int64) {
	for counter := int32(1); t.LoopItem(body, counter) != nil; counter++ {
		t.overlay.remove(t.key(tableLoopItem).num(body).num(int64(counter)))
	}
}
