package typed

import (
	"encoding/binary"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// protobuf appends the fields that there are.
func (m *message) protobuf(dst []byte, texts [][]byte) (_ []byte, fits bool) {
	fits = true
	for i := range m.fields {
		if texts[i] == nil {
			continue
		}
		f, ok := &m.fields[i], false
		if f.list {
			dst, ok = f.protobufList(dst, texts[i])
		} else {
			dst, ok = f.protobuf(dst, texts[i], false)
		}
		fits = fits && ok
	}
	return dst, fits
}

// protobufList appends the items one by one, but numbers together.
func (f *field) protobufList(dst, list []byte) (_ []byte, fits bool) {
	items, fits := elements(list)
	if f.kind == kindNumber && len(items) > 0 {
		dst = protowire.AppendTag(dst, f.number, protowire.BytesType)
		start := len(dst)
		for _, item := range items {
			n, ok := readNumber(item, f.bits)
			dst, fits = protowire.AppendVarint(dst, protowire.EncodeZigZag(n)), fits && ok
		}
		return prefixed(dst, start), fits
	}
	for _, item := range items {
		var ok bool
		dst, ok = f.protobuf(dst, item, true)
		fits = fits && ok
	}
	return dst, fits
}

// protobuf appends one value. Zeros and empty texts are written in lists only.
func (f *field) protobuf(dst, value []byte, listed bool) (_ []byte, fits bool) {
	switch f.kind {
	case kindMessage:
		dst = protowire.AppendTag(dst, f.number, protowire.BytesType)
		start := len(dst)
		var texts [mostFields][]byte
		whole := f.message.split(value, texts[:], noField)
		dst, fits = f.message.protobuf(dst, texts[:])
		return prefixed(dst, start), fits && whole
	case kindNumber:
		n, ok := readNumber(value, f.bits)
		if n != 0 {
			dst = protowire.AppendVarint(protowire.AppendTag(dst, f.number, protowire.VarintType), protowire.EncodeZigZag(n))
		}
		return dst, ok
	case kindBool:
		yes, ok := readBool(value)
		if yes {
			dst = protowire.AppendVarint(protowire.AppendTag(dst, f.number, protowire.VarintType), 1)
		}
		return dst, ok
	}
	content, ok := f.content(value)
	if len(content) > 0 || listed {
		dst = protowire.AppendBytes(protowire.AppendTag(dst, f.number, protowire.BytesType), content)
	}
	return dst, ok
}

// prefixed puts the length of what was appended from start on in front of it.
func prefixed(dst []byte, start int) []byte {
	var length [binary.MaxVarintLen64]byte
	return slices.Insert(dst, start, protowire.AppendVarint(length[:0], uint64(len(dst)-start))...)
}
