package state

import (
	"bytes"
	"encoding/binary"
	"iter"

	"github.com/payhub/payhub/engine/record"
)

// A large value has a row of its own (data formats 1 and 2 stored it inline), and its scope's row holds a reference to it.
// Reading or writing the other variables of the scope then does not copy it. The items of a large list can also be replaced one by one.
// They wait in rows of their own until the whole list is next written, and every read sees them.

// largeSize is the size in bytes from which a value is large.
const largeSize = 4 << 10

// referenceMark starts a reference. The byte occurs in no UTF-8 text, and so in no JSON value.
const referenceMark = 0xff

// LargeValue describes a value that has a row of its own.
type LargeValue struct {
	Key     int64 // of the variable
	Size    int   // in bytes, as last written whole
	Items   int   // 0 unless it is a list
	Pending int   // bytes of the items that were replaced since
}

func (l LargeValue) reference() []byte {
	reference := []byte{referenceMark}
	for _, n := range [...]int64{l.Key, int64(l.Size), int64(l.Items), int64(l.Pending)} {
		reference = binary.AppendVarint(reference, n)
	}
	return reference
}

// Large decodes a value of StoredVariables if it is a reference.
func Large(stored []byte) (_ LargeValue, ok bool) {
	if len(stored) == 0 || stored[0] != referenceMark {
		return LargeValue{}, false
	}
	var n [4]int64
	rest := stored[1:]
	for i := range n {
		var size int
		n[i], size = binary.Varint(rest)
		rest = rest[size:]
	}
	return LargeValue{Key: n[0], Size: int(n[1]), Items: int(n[2]), Pending: int(n[3])}, true
}

// mayHaveReferences is a quick test that spares most documents a walk over their entries.
func mayHaveReferences(stored record.Document) bool {
	return bytes.IndexByte(stored, referenceMark) >= 0
}

// Value returns the JSON of a value of StoredVariables.
func (v *View) Value(stored []byte) []byte {
	large, ok := Large(stored)
	if !ok {
		return stored
	}
	value, found := v.of(tableLargeValue, large.Key)
	if !found {
		panic("state: the row of a large variable is missing")
	}
	if large.Pending == 0 {
		return value
	}
	replaced := make([][]byte, large.Items)
	v.scanPrefix(v.key(tableLargeItem).num(large.Key), func(key, item []byte) bool {
		replaced[lastNum(key)] = item
		return true
	})
	list := append(make([]byte, 0, large.Size+large.Pending), '[')
	for i, item := range listItems(value) {
		if replaced[i] != nil {
			item = replaced[i]
		}
		list = append(append(list, item...), ',')
	}
	list[len(list)-1] = ']'
	return list
}

// Resolve replaces the references among stored variables with their values.
func (v *View) Resolve(stored record.Document) record.Document {
	size := ResolvedSize(stored)
	if size == len(stored) {
		return stored
	}
	b := record.BuilderOfSize(size)
	stored.Each(func(e record.Entry) bool {
		b.Add(e.Name, e.KeyOffset, v.Value(e.Value))
		return true
	})
	return b.Document()
}

// ResolvedSize is an upper bound of the size of what Resolve returns. It is exact if there are no references.
func ResolvedSize(stored record.Document) int {
	size := len(stored)
	if mayHaveReferences(stored) {
		stored.Each(func(e record.Entry) bool {
			large, _ := Large(e.Value)
			size += large.Size + large.Pending
			return true
		})
	}
	return size
}

// storeLargeValues moves the large values of a scope's variables to rows of their own.
func (t *Tables) storeLargeValues(scope int64, doc record.Document) record.Document {
	if !hasLargeValue(doc) {
		return doc
	}
	var b record.Builder
	doc.Each(func(e record.Entry) bool {
		if len(e.Value) >= largeSize {
			large := LargeValue{Key: scope + e.KeyOffset, Size: len(e.Value)}
			for range listItems(e.Value) {
				large.Items++
			}
			t.overlay.put(t.key(tableLargeValue).num(large.Key), e.Value)
			e.Value = large.reference()
		}
		b.Add(e.Name, e.KeyOffset, e.Value)
		return true
	})
	return b.Document()
}

func hasLargeValue(doc record.Document) (found bool) {
	if len(doc) >= largeSize {
		doc.Each(func(e record.Entry) bool {
			found = len(e.Value) >= largeSize
			return !found
		})
	}
	return found
}

// DeleteLargeValue removes the rows that a value of StoredVariables refers to, if it is a reference.
func (t *Tables) DeleteLargeValue(stored []byte) {
	large, ok := Large(stored)
	if !ok {
		return
	}
	t.overlay.remove(t.key(tableLargeValue).num(large.Key))
	if large.Pending == 0 {
		return
	}
	var indexes []int64
	t.scanPrefix(t.key(tableLargeItem).num(large.Key), func(key, _ []byte) bool {
		indexes = append(indexes, lastNum(key))
		return true
	})
	for _, i := range indexes {
		t.overlay.remove(t.key(tableLargeItem).num(large.Key).num(i))
	}
}

// ReplaceItem replaces an item of a large list in a scope. The index counts from 0 and must exist.
func (t *Tables) ReplaceItem(scope int64, name string, index int, item []byte) {
	var b record.Builder
	t.StoredVariables(scope).Each(func(e record.Entry) bool {
		if large, ok := Large(e.Value); ok && e.Name == name {
			t.overlay.put(t.key(tableLargeItem).num(large.Key).num(int64(index)), item)
			large.Pending += len(item)
			e.Value = large.reference()
		}
		b.Add(e.Name, e.KeyOffset, e.Value)
		return true
	})
	t.PutVariables(scope, b.Document(), false)
}

// listItems yields the items of a list in valid, compact JSON, and nothing for any other value.
func listItems(value []byte) iter.Seq2[int, []byte] {
	return func(yield func(int, []byte) bool) {
		if value[0] != '[' || value[1] == ']' {
			return
		}
		index, start, depth, quoted := 0, 1, 0, false
		for i := 1; i < len(value); i++ {
			switch c := value[i]; {
			case quoted && c == '\\':
				i++
			case c == '"':
				quoted = !quoted
			case quoted:
			case c == '[' || c == '{':
				depth++
			case depth > 0 && (c == ']' || c == '}'):
				depth--
			case depth == 0 && (c == ',' || c == ']'):
				if !yield(index, value[start:i]) {
					return
				}
				index, start = index+1, i+1
			}
		}
	}
}
