package mask

import (
	"bytes"
	"encoding/json"
	"slices"
)

// JSON hides what is in an exported record, in one pass: the values of fields, what looks like a pattern in other texts,
// and both in JSON that stands in a string. Numbers are hidden by the names of their fields alone: an amount or a key
// looks like anything. The result is text itself when there is nothing to hide; text is not changed.
func (m *Masker) JSON(text []byte) []byte {
	p := pass{masker: m, in: text}
	if !p.value(patterns) || len(bytes.TrimSpace(text[p.at:])) > 0 {
		return p.broken()
	}
	return p.result()
}

// result is the text with its replacements.
func (p *pass) result() []byte {
	if p.out == nil {
		return p.in
	}
	return append(p.out, p.in[p.copied:]...)
}

// pass is one way through a text. Up to copied, in is in out.
type pass struct {
	masker *Masker
	in     []byte
	at     int
	out    []byte // nil: nothing was hidden yet
	copied int
	depth  int
}

// maxDepth bounds the nesting; what is deeper is hidden as a whole.
const maxDepth = 1000

// broken hides all of a text that is no JSON after all.
func (p *pass) broken() []byte {
	return append(p.masker.appendPseudonym([]byte{'"'}, p.in), '"')
}

// replace puts a text in the place of what stands from start to at.
func (p *pass) replace(start int, by []byte) {
	if p.out == nil {
		p.out = make([]byte, 0, len(p.in)+len(by)+64)
	}
	p.out = append(append(p.out, p.in[p.copied:start]...), by...)
	p.copied = p.at
}

func (p *pass) space() {
	for p.at < len(p.in) && isSpace(p.in[p.at]) {
		p.at++
	}
}

// next takes a character, after space.
func (p *pass) next(c byte) bool {
	p.space()
	if p.at == len(p.in) || p.in[p.at] != c {
		return false
	}
	p.at++
	return true
}

// value treats the next value; false: it is no JSON.
func (p *pass) value(t treatment) bool {
	if p.space(); p.at == len(p.in) {
		return false
	}
	switch start := p.at; p.in[p.at] {
	case '{', '[':
		if p.depth++; p.depth == maxDepth {
			return false
		}
		p.at++
		inside := p.list
		if p.in[start] == '{' {
			inside = p.object
		}
		ok := inside(t)
		p.depth--
		return ok
	case '"':
		raw, ok := p.text()
		if ok && t != keep {
			p.hideText(start, raw, t)
		}
		return ok
	default:
		for p.at < len(p.in) && !endsWord(p.in[p.at]) {
			p.at++
		}
		word := p.in[start:p.at]
		if t == hide && len(word) > 0 && (isDigit(word[0]) || word[0] == '-') {
			p.replace(start, append(p.masker.appendPseudonym([]byte{'"'}, word), '"'))
		}
		return len(word) > 0
	}
}

// endsWord reports whether a character ends a number, true, false or null.
func endsWord(c byte) bool { return c == ',' || c == '}' || c == ']' || isSpace(c) }

func isSpace(c byte) bool { return c <= ' ' && (c == ' ' || c == '\n' || c == '\t' || c == '\r') }

func (p *pass) list(t treatment) bool {
	if p.next(']') {
		return true
	}
	for {
		if !p.value(t) {
			return false
		}
		if !p.next(',') {
			return p.next(']')
		}
	}
}

// object treats the members as their names say. Where an object is a name and a value, such as a variable, the name is
// that of the value.
func (p *pass) object(outer treatment) bool {
	if p.next('}') {
		return true
	}
	named, variable, party := patterns, false, false
	for {
		p.space()
		name, ok := p.text()
		if !ok || !p.next(':') {
			return false
		}
		t := p.masker.of(name)
		if outer == hide {
			t = hide
		}
		p.space()
		switch string(name) {
		case "account", "fspId":
			party = true
		case "payer", "payee":
			if p.masker.parties && p.at < len(p.in) && p.in[p.at] == '"' {
				t = hide
			}
		case "name", "key":
			if party && string(name) == "name" && t == patterns { // of a lookup's result, where it is the holder's
				t = p.masker.of([]byte("holder"))
			}
			if at := p.at; at < len(p.in) && p.in[at] == '"' {
				text, _ := p.text()
				named, p.at = p.masker.of(text), at
			}
		case "inputValue": // of a decision table, whose record does not say which variable it came from
			if !p.masker.typed {
				t = hide
			}
		case "scopeKey":
			variable = !p.masker.typed
		case "value":
			if named != patterns && t != hide {
				t = named
			}
		}
		if variable && string(name) == "value" && p.at < len(p.in) && p.in[p.at] == '"' {
			ok = p.variable(t)
		} else {
			ok = p.value(t)
		}
		if !ok {
			return false
		}
		if !p.next(',') {
			return p.next('}')
		}
	}
}

// text takes a string and gives what is between its quotes.
func (p *pass) text() (raw []byte, ok bool) {
	if p.at == len(p.in) || p.in[p.at] != '"' {
		return nil, false
	}
	start := p.at + 1
	if end := bytes.IndexByte(p.in[start:], '"'); end >= 0 && bytes.IndexByte(p.in[start:start+end], '\\') < 0 {
		p.at = start + end + 1
		return p.in[start : start+end], true
	}
	for i := start; i < len(p.in); i++ {
		switch p.in[i] {
		case '\\':
			i++
		case '"':
			p.at = i + 1
			return p.in[start:i], true
		}
	}
	return nil, false
}

// hideText treats a string that stands from start to at.
func (p *pass) hideText(start int, raw []byte, t treatment) {
	if len(raw) == 0 {
		return
	}
	if t == hide {
		if text := p.plain(start, raw); len(text) > 0 {
			p.replace(start, quote(p.masker.appendPseudonym(nil, text)))
		}
		return
	}
	text := p.plain(start, raw)
	if text[0] == '{' || text[0] == '[' || text[0] == '"' { // JSON in a string
		if json.Valid(text) {
			if inner := p.masker.JSON(text); !same(inner, text) {
				p.replace(start, quote(inner))
			}
			return
		}
	}
	if _, end := p.masker.find(text, 0); end > 0 {
		out, _ := p.masker.appendText(nil, text)
		p.replace(start, quote(out))
	}
}

// variable treats the value of a variable: a string that is JSON, whatever is in it.
func (p *pass) variable(t treatment) bool {
	start := p.at
	raw, ok := p.text()
	if !ok || len(raw) == 0 {
		return ok
	}
	text := p.plain(start, raw)
	if t == keep && text[0] != '{' && text[0] != '[' { // in an object, names count again
		return true
	}
	if !json.Valid(text) {
		p.hideText(start, raw, t)
		return true
	}
	inner := pass{masker: p.masker, in: text, depth: p.depth}
	if !inner.value(t) { // nested too deeply
		p.replace(start, quote(inner.broken()))
	} else if inner.out != nil {
		p.replace(start, quote(inner.result()))
	}
	return true
}

// plain is the text of a string without escapes.
func (p *pass) plain(start int, raw []byte) []byte {
	if bytes.IndexByte(raw, '\\') < 0 {
		return raw
	}
	var text string
	if json.Unmarshal(p.in[start:p.at], &text) != nil {
		return raw
	}
	return []byte(text)
}

// same tells whether two texts are one piece of memory.
func same(a, b []byte) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

// quote writes a text as a string.
func quote(text []byte) []byte {
	if !slices.ContainsFunc(text, func(c byte) bool { return c < 0x20 || c == '"' || c == '\\' || c >= 0x80 }) {
		return append(append([]byte{'"'}, text...), '"')
	}
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	_ = e.Encode(string(text)) // a string always has a JSON form
	return bytes.TrimRight(out.Bytes(), "\n")
}
