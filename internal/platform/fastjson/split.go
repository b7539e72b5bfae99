package fastjson

import (
	"bytes"
	"iter"
)

// Members yields the names and values of an object without decoding or copying them. A name keeps its escapes. The text must be valid
// JSON, as the engine's is. Of any other value than an object it yields nothing.
func Members(text []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		rest, more := cutByte(text, '{')
		for more {
			var name, value []byte
			name, rest = cutValue(rest)
			if rest, more = cutByte(rest, ':'); !more || len(name) < 2 {
				return
			}
			value, rest = cutValue(rest)
			if !yield(name[1:len(name)-1], value) {
				return
			}
			rest, more = cutByte(rest, ',')
		}
	}
}

// Elements is [Members] for an array.
func Elements(text []byte) iter.Seq[[]byte] {
	return func(yield func(value []byte) bool) {
		rest, more := cutByte(text, '[')
		for more {
			var value []byte
			if value, rest = cutValue(rest); len(value) == 0 || !yield(value) {
				return
			}
			rest, more = cutByte(rest, ',')
		}
	}
}

func isSpace(c byte) bool { return c <= ' ' }

func skipSpace(text []byte) []byte {
	for len(text) > 0 && isSpace(text[0]) {
		text = text[1:]
	}
	return text
}

func cutByte(text []byte, c byte) (rest []byte, found bool) {
	text = skipSpace(text)
	if len(text) == 0 || text[0] != c {
		return text, false
	}
	return text[1:], true
}

// cutValue splits a text after its first value.
func cutValue(text []byte) (value, rest []byte) {
	text = skipSpace(text)
	end, depth := 0, 0
	for ; end < len(text); end++ {
		c := text[end]
		if depth == 0 && (c == ',' || c == ':' || c == '}' || c == ']' || isSpace(c)) {
			break
		}
		switch c {
		case '"':
			end = closingQuote(text, end)
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
	}
	return text[:end:end], text[end:]
}

// closingQuote returns the index of the quote that ends a string, or the text's last index if there is none.
func closingQuote(text []byte, opening int) int {
	for at := opening; ; {
		next := bytes.IndexByte(text[at+1:], '"')
		if next < 0 {
			return len(text) - 1
		}
		at += 1 + next
		backslashes := 0
		for text[at-1-backslashes] == '\\' {
			backslashes++
		}
		if backslashes%2 == 0 {
			return at
		}
	}
}
