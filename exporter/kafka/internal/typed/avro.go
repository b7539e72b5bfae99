package typed

import "google.golang.org/protobuf/encoding/protowire"

// avro appends all fields, each in its place. The zero of every type, and null of a union, is a zero byte.
func (m *message) avro(dst []byte, texts [][]byte) (_ []byte, fits bool) {
	fits = true
	for i := range m.fields {
		if texts[i] == nil {
			dst = append(dst, 0)
			continue
		}
		start, f, ok := len(dst), &m.fields[i], false
		if f.list {
			dst, ok = f.avroList(dst, texts[i])
		} else {
			dst, ok = f.avro(dst, texts[i], false)
		}
		if !ok {
			dst, fits = append(dst[:start], 0), false
		}
	}
	return dst, fits
}

// avroList appends the number of items, the items, and a zero that ends the list.
func (f *field) avroList(dst, list []byte) (_ []byte, fits bool) {
	items, fits := elements(list)
	if len(items) > 0 {
		dst = appendLong(dst, int64(len(items)))
	}
	for _, item := range items {
		var ok bool
		dst, ok = f.avro(dst, item, true)
		fits = fits && ok
	}
	return append(dst, 0), fits
}

// avro appends one value. Outside of a list, a message is the second of a union, after null.
func (f *field) avro(dst, value []byte, listed bool) (_ []byte, fits bool) {
	switch f.kind {
	case kindMessage:
		if !listed {
			dst = appendLong(dst, 1)
		}
		var texts [mostFields][]byte
		whole := f.message.split(value, texts[:], noField)
		dst, fits = f.message.avro(dst, texts[:])
		return dst, fits && whole
	case kindNumber:
		n, ok := readNumber(value, f.bits)
		return appendLong(dst, n), ok
	case kindBool:
		yes, ok := readBool(value)
		if yes {
			return append(dst, 1), ok
		}
		return append(dst, 0), ok
	}
	content, ok := f.content(value)
	return append(appendLong(dst, int64(len(content))), content...), ok
}

func appendLong(dst []byte, n int64) []byte {
	return protowire.AppendVarint(dst, protowire.EncodeZigZag(n))
}
