package fastjson

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"iter"
	"sync"
)

// Reader walks a JSON text once, without decoding or copying its values. After an error it yields nothing more. After a loop has been
// left early, nothing more may be read.
type Reader struct {
	buffer  bytes.Buffer // A decoder reads this type in place, so values stay valid and share the memory of the text.
	decoder jsontext.Decoder
	err     error
}

var readers = sync.Pool{New: func() any { return new(Reader) }}

// Read calls read with a reader of a text, and returns the reader's first error. The reader is valid only during that call.
func Read(text []byte, read func(*Reader)) error {
	r := readers.Get().(*Reader)
	defer readers.Put(r)
	r.buffer, r.err = *bytes.NewBuffer(text), nil
	r.decoder.Reset(&r.buffer, jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	read(r)
	return r.err
}

// Value reads the next value as text.
func (r *Reader) Value() (value []byte) {
	if r.err == nil {
		value, r.err = r.decoder.ReadValue()
	}
	return value
}

// Members reads an object or null, and yields each name with its escapes. A value that the loop does not read is skipped.
func (r *Reader) Members() iter.Seq[[]byte] {
	return func(yield func(name []byte) bool) {
		for more := r.begin('{'); more && r.hasMore('}'); {
			name := r.Value()
			afterName := r.decoder.InputOffset()
			more = r.err == nil && yield(name[1:len(name)-1])
			if r.decoder.InputOffset() == afterName {
				r.Value()
			}
		}
	}
}

// Elements reads an array or null, and yields before each element. The loop must read that element.
func (r *Reader) Elements() func(yield func() bool) {
	return func(yield func() bool) {
		for more := r.begin('['); more && r.hasMore(']'); {
			more = yield()
		}
	}
}

// begin reads the first token of an object or an array. It reports false for null, and fails on any other value.
func (r *Reader) begin(kind jsontext.Kind) bool {
	got := r.token()
	if r.err == nil && got != kind && got != 'n' {
		r.err = fmt.Errorf("a value does not begin with %v", kind)
	}
	return got == kind
}

// hasMore reports whether an object or an array continues, and otherwise reads its end.
func (r *Reader) hasMore(end jsontext.Kind) bool {
	if r.decoder.PeekKind() == end {
		r.token()
		return false
	}
	return r.err == nil
}

func (r *Reader) token() jsontext.Kind {
	var token jsontext.Token
	if r.err == nil {
		token, r.err = r.decoder.ReadToken()
	}
	return token.Kind()
}

// Members yields the names and values of an object that is valid JSON, as the engine's is. Of any other value it yields nothing.
func Members(text []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		_ = Read(text, func(r *Reader) { // Its only error is that of another kind of value.
			for name := range r.Members() {
				if value := r.Value(); r.err != nil || !yield(name, value) {
					return
				}
			}
		})
	}
}
