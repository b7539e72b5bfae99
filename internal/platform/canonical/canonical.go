// Package canonical writes JSON in one form only, so that the same content is always the same bytes: what payhub signs and hashes
// for Mojaloop. The form is that of RFC 8785 (no white space, members sorted by UTF-16 code units, only what must be escaped is)
// except that numbers keep the text they came with: an amount never passes through a binary fraction. Validators of both
// generations of the reference library accept it: those that write a body again in the order it came, and those that sort it.
package canonical

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"unicode/utf8"
)

// JSON gives v's canonical bytes. A []byte or json.RawMessage is taken as JSON text, anything else goes through encoding/json
// first. The error says why v is no JSON.
func JSON(v any) ([]byte, error) {
	var raw []byte
	switch v := v.(type) {
	case []byte:
		raw = v
	case json.RawMessage:
		raw = v
	default:
		marshalled, err := json.Marshal(v)
		if err != nil {
			return nil, fmt.Errorf("canonical JSON: %w", err)
		}
		raw = marshalled
	}
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return nil, fmt.Errorf("canonical JSON: %w", err)
	}
	if _, err := decoder.Token(); err != io.EOF {
		return nil, fmt.Errorf("canonical JSON: more than one value")
	}
	return appendValue(make([]byte, 0, len(raw)), value), nil
}

// appendValue writes what encoding/json decoded.
func appendValue(to []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(to, "null"...)
	case bool:
		if v {
			return append(to, "true"...)
		}
		return append(to, "false"...)
	case json.Number:
		return append(to, v...)
	case string:
		return appendString(to, v)
	case []any:
		to = append(to, '[')
		for i, element := range v {
			if i > 0 {
				to = append(to, ',')
			}
			to = appendValue(to, element)
		}
		return append(to, ']')
	case map[string]any:
		return appendObject(to, v)
	}
	panic(fmt.Sprintf("canonical: encoding/json decoded a %T", value))
}

func appendObject(to []byte, object map[string]any) []byte {
	names := make([]string, 0, len(object))
	for name := range object {
		names = append(names, name)
	}
	slices.SortFunc(names, compareUTF16)
	to = append(to, '{')
	for i, name := range names {
		if i > 0 {
			to = append(to, ',')
		}
		to = append(appendString(to, name), ':')
		to = appendValue(to, object[name])
	}
	return append(to, '}')
}

const hex = "0123456789abcdef"

// appendString escapes only what JSON cannot do without (RFC 8785 §3.2.2.2): encoding/json would also escape <, >, & and U+2028/9.
func appendString(to []byte, s string) []byte {
	to = append(to, '"')
	start := 0
	for i := range len(s) {
		c := s[i]
		if c >= 0x20 && c != '"' && c != '\\' {
			continue
		}
		to = append(to, s[start:i]...)
		start = i + 1
		switch c {
		case '"', '\\':
			to = append(to, '\\', c)
		case '\b':
			to = append(to, '\\', 'b')
		case '\t':
			to = append(to, '\\', 't')
		case '\n':
			to = append(to, '\\', 'n')
		case '\f':
			to = append(to, '\\', 'f')
		case '\r':
			to = append(to, '\\', 'r')
		default:
			to = append(to, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
		}
	}
	return append(append(to, s[start:]...), '"')
}

// compareUTF16 orders strings by UTF-16 code units (RFC 8785 §3.2.3), as JavaScript sorts. It differs from the order of bytes only
// where a rune beyond U+FFFF, whose first unit is U+D800 to U+DBFF, meets one from U+E000 to U+FFFF.
func compareUTF16(a, b string) int {
	for a != "" && b != "" {
		x, n := utf8.DecodeRuneInString(a)
		y, m := utf8.DecodeRuneInString(b)
		if x != y {
			if (x > 0xFFFF) != (y > 0xFFFF) {
				x, y = firstUnit(x), firstUnit(y)
			}
			return int(x - y)
		}
		a, b = a[n:], b[m:]
	}
	return len(a) - len(b)
}

// firstUnit is the first UTF-16 code unit of a rune.
func firstUnit(r rune) rune {
	if r > 0xFFFF {
		return 0xD800 + (r-0x10000)>>10
	}
	return r
}
