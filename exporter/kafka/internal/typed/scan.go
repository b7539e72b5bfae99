package typed

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"strconv"
)

// The JSON that is read here was written by payhub: it is valid and has no space between its parts. Any other text fits into
// no field, which loses nothing.

// split puts the texts of an object's members in the places of their fields; false if one has no field. A member called value has
// the place that is given, if the message has no field of this name. Empty lists need no field.
func (m *message) split(object []byte, texts [][]byte, value int) (fits bool) {
	if len(object) < 2 || object[0] != '{' {
		return false
	}
	rest, next, fits := object[1:], 0, true
	for rest[0] == '"' {
		end := textEnd(rest)
		if end+1 >= len(rest) || rest[end] != ':' {
			return false
		}
		name := rest[1 : end-1]
		rest = rest[end+1:]
		end = valueEnd(rest)
		if end == 0 || end == len(rest) {
			return false
		}
		at := m.find(name, next)
		if at == noField && string(name) == "value" {
			at = value
		}
		if at != noField {
			texts[at], next = rest[:end:end], at+1
		} else if string(rest[:end]) != "[]" {
			fits = false
		}
		if rest = rest[end:]; rest[0] != ',' || len(rest) == 1 {
			break
		}
		rest = rest[1:]
	}
	return fits && string(rest) == "}"
}

// elements gives the texts of a list; false if it is none.
func elements(list []byte) (items [][]byte, ok bool) {
	if len(list) < 2 || list[0] != '[' {
		return nil, false
	}
	rest := list[1:]
	for rest[0] != ']' {
		end := valueEnd(rest)
		if end == 0 || end == len(rest) {
			return nil, false
		}
		items = append(items, rest[:end:end])
		if rest = rest[end:]; rest[0] != ',' || len(rest) == 1 {
			break
		}
		rest = rest[1:]
	}
	return items, string(rest) == "]"
}

// textEnd gives the place behind a string, or the text's length if it does not end.
func textEnd(text []byte) int {
	if end := bytes.IndexByte(text[1:], '"'); end >= 0 && bytes.IndexByte(text[1:1+end], '\\') < 0 {
		return end + 2
	}
	for at := 1; at < len(text); at++ {
		switch text[at] {
		case '\\':
			at++
		case '"':
			return at + 1
		}
	}
	return len(text)
}

// valueEnd gives the place behind a value, or the text's length if it does not end.
func valueEnd(text []byte) int {
	for at, depth := 0, 0; at < len(text); {
		switch text[at] {
		case '"':
			at += textEnd(text[at:])
			if depth == 0 {
				return at
			}
			continue
		case '{', '[':
			depth++
		case ',':
			if depth == 0 {
				return at
			}
		case '}', ']':
			if depth == 0 { // of what the value stands in
				return at
			}
			if depth--; depth == 0 {
				return at + 1
			}
		}
		at++
	}
	return len(text)
}

// readNumber reads a number that has at most so many bits.
func readNumber(value []byte, bits int) (n int64, ok bool) {
	n, err := strconv.ParseInt(string(value), 10, bits)
	return n, err == nil
}

func readBool(value []byte) (yes, ok bool) {
	yes = string(value) == "true"
	return yes, yes || string(value) == "false"
}

// content is what a field for texts, bytes or JSON holds.
func (f *field) content(value []byte) (content []byte, ok bool) {
	if f.kind == kindJSON {
		return value, true
	}
	if value[0] != '"' || len(value) < 2 {
		return nil, false
	}
	content = value[1 : len(value)-1]
	if bytes.IndexByte(content, '\\') >= 0 {
		var plain string
		if json.Unmarshal(value, &plain) != nil {
			return nil, false
		}
		content = []byte(plain)
	}
	if f.kind == kindBytes {
		plain, err := base64.StdEncoding.AppendDecode(nil, content)
		return plain, err == nil
	}
	return content, true
}
