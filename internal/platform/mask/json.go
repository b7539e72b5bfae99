package mask

import (
	"bytes"
	"encoding/json"

	"github.com/payhub/payhub/internal/platform/fastjson"
)

// JSON masks the response of an API, in one pass: hidden fields, unlisted variables, what looks like a pattern in other texts, and all
// of those in JSON that stands in a string. The result is text itself when there is nothing to hide; text is not changed.
func (m *Masker) JSON(text []byte) []byte {
	p := pass{masker: m, in: text}
	return p.whole()
}

// whole masks all of the text.
func (p *pass) whole() []byte {
	if !p.value(unlisted) || len(bytes.TrimSpace(p.in[p.at:])) > 0 {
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
	// isExport is set if the text leaves the hub, so that unlisted fields are hidden outside of variables too.
	isExport bool
	// inVariables is set while the pass is in the variables of a flow, if the masker hides unlisted ones.
	inVariables bool
	// atNames is set while the next object has variables by their names. isForeign is set in one that is not the hub's own.
	atNames, isForeign bool
	// inPayment is set while the pass is in an object that describes a payment.
	inPayment bool
}

// deniesByDefault reports whether a string at this place is hidden unless its treatment admits it.
func (p *pass) deniesByDefault() bool { return p.isExport || p.inVariables }

// isVerbatim reports whether a text is exempt from the patterns too.
func (p *pass) isVerbatim(text []byte, t treatment) bool {
	return t == keep || t == identifier && (!p.deniesByDefault() || isOneWord(text))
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
		if ok && !p.isVerbatim(raw, t) {
			p.hideText(start, raw, t)
		}
		return ok
	default:
		for p.at < len(p.in) && !endsWord(p.in[p.at]) {
			p.at++
		}
		word := p.in[start:p.at]
		if len(word) > 0 && (isDigit(word[0]) || word[0] == '-') && p.hidesNumber(word, t) {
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
	var seen siblings
	hasNames, wasForeign := p.atNames, p.isForeign
	p.atNames = false
	for {
		p.space()
		start := p.at
		name, ok := p.text()
		if ok && p.inVariables && (!isOneWord(name) || p.isForeign && p.masker.hasNumber(name)) { // such as a map by the parties
			p.hideKey(start, name)
		}
		if !ok || !p.next(':') {
			return false
		}
		p.space()
		// A journal has the request of each task, which the flow has written.
		p.isForeign = wasForeign || hasNames && !isOwnVariable(name) || p.inVariables && string(name) == "request"
		if !p.member(name, p.treatmentOf(name, outer, &seen), &seen) {
			return false
		}
		p.isForeign = wasForeign
		if !p.next(',') {
			return p.next('}')
		}
	}
}

// siblings is what the earlier members of an object say about the later ones.
type siblings struct {
	named    treatment // of the field that name or key names
	hasName  bool
	hasScope bool
	variable bool // value is a string of JSON
	own      bool // value is one of the hub's own variables
	journal  bool // variables are those of a journal's entry
	receipt  bool // reference is the one that a place has given to an operation
	party    bool // name is a holder's
	payment  bool // value is one of the objects that describe a payment
	refund   bool // reason is the text of a refund's caller
	event    bool // variables are those of a PROCESS_EVENT
	thrown   bool // name is the code of a BPMN error, as in a journal entry
}

func (p *pass) atString() bool { return p.at < len(p.in) && p.in[p.at] == '"' }

// treatmentOf decides on the member whose value is about to be read.
func (p *pass) treatmentOf(name []byte, outer treatment, seen *siblings) treatment {
	t := p.masker.of(name)
	if t != structure {
		return p.inContext(name, t, outer, seen)
	}
	switch t = p.inContext(name, unlisted, outer, seen); {
	case t != unlisted || p.inVariables:
		return t
	case seen.thrown && string(name) == "name":
		return code
	}
	return cleared
}

// inContext adjusts the treatment that a member has by its name to the object that it is in.
func (p *pass) inContext(name []byte, t, outer treatment, seen *siblings) treatment {
	if p.inPayment && t == unlisted {
		t = p.masker.ofPaymentField(name)
	}
	if outer == hide {
		t = hide
	}
	if outer == staff && t == unlisted {
		t = staffFields[string(name)]
	}
	switch string(name) {
	case "account", "fspId":
		seen.party = true
	case "kind":
		seen.thrown = bytes.HasPrefix(p.in[p.at:], []byte(`"ERROR"`))
	case "payer", "payee", "errorInformation":
		if p.masker.forViewers && p.atString() {
			t = hide
		}
	case "operation":
		seen.receipt = true
	case "reference":
		if seen.receipt && t == chosen {
			t = harmless
		}
	case "sequence":
		seen.journal = true
	case "originalTransactionId":
		seen.refund = true
	case "reason":
		if seen.refund && t == unlisted {
			t = p.masker.of([]byte("refundReason"))
		}
	case "name", "key":
		if seen.party && string(name) == "name" && t == unlisted { // of a lookup's result, where it is the holder's
			t = p.masker.of([]byte("holder"))
		}
		p.noteName(string(name) == "name", seen)
	case "inputValue": // of a decision table, whose record does not say which variable it came from
		if !p.masker.typed {
			t = hide
		}
	case "effect":
		// The sentence of an operator's action may name an account and its holder. A response also has it in previews and offers.
		if isOfAction := outer == staff || p.masker.typed; isOfAction && t != hide {
			t = p.masker.of([]byte("holder"))
		}
	case "targetElementId":
		seen.event = true
	case "variables":
		if seen.event && p.atLoopItems() {
			t = hide
		}
	case "scopeKey":
		seen.hasScope, seen.variable = true, !p.masker.typed
	case "value":
		if seen.named != unlisted && t != hide {
			t = seen.named
		}
	}
	return t
}

// noteName looks ahead at the string that names a sibling value. isName is false for the key of a pair.
func (p *pass) noteName(isName bool, seen *siblings) {
	at := p.at
	text, ok := p.text()
	if p.at = at; !ok {
		return
	}
	seen.named, seen.hasName, seen.payment, seen.own = p.masker.of(text), isName, isPaymentObject(text), isOwnVariable(text)
	if seen.named == structure {
		seen.named = unlisted
	}
	if isName && seen.named == unlisted && string(text) == "reason" { // the variable in which a refund has its caller's text
		seen.named = p.masker.of([]byte("refundReason"))
	}
}

// member treats the value of a member.
func (p *pass) member(name []byte, t treatment, seen *siblings) (ok bool) {
	outside := !p.inVariables
	enters := outside && !p.masker.showsAll && p.holdsVariables(name, seen.hasName || seen.hasScope)
	if enters {
		p.inVariables = true
		p.atNames = string(name) == "variables" && !seen.journal
		p.isForeign = string(name) != "variables" && (string(name) != "value" || !seen.own)
	}
	if p.isForeign && t != hide && t != cleared && t != code {
		t = unlisted
	}
	wasInPayment := p.inPayment
	if isPaymentObject(name) || seen.payment && string(name) == "value" {
		p.inPayment = true
	}
	isJSON := seen.variable && string(name) == "value" || enters && !p.masker.typed
	switch {
	case isJSON && p.atString():
		ok = p.variable(t)
	case t == hide && isAttributes(name) && p.next('{'):
		ok = p.attributes()
	default:
		ok = p.value(t)
	}
	p.inVariables, p.inPayment, p.atNames = !outside, wasInPayment, false
	return ok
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
			p.embedded(start, text, t)
			return
		}
	}
	if p.deniesByDefault() && (!t.admits(text) || t == chosen && p.masker.hasNumber(text)) || p.masker.hidesCode(text, t) {
		p.hideText(start, raw, hide)
		return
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
	if p.isVerbatim(text, t) && text[0] != '{' && text[0] != '[' { // in an object, names count again
		return true
	}
	if !json.Valid(text) {
		p.hideText(start, raw, t)
		return true
	}
	p.embedded(start, text, t)
	return true
}

// embedded treats the valid JSON that the string from start to at contains.
func (p *pass) embedded(start int, text []byte, t treatment) {
	inner := *p
	inner.in, inner.at, inner.out, inner.copied = text, 0, nil, 0
	if !inner.value(t) { // nested too deeply
		p.replace(start, quote(inner.broken()))
	} else if inner.out != nil {
		p.replace(start, quote(inner.result()))
	}
}

// plain is the text of a string without escapes.
func (p *pass) plain(start int, raw []byte) []byte {
	if bytes.IndexByte(raw, '\\') < 0 {
		return raw
	}
	if text, ok := unescapeASCII(raw); ok {
		return text
	}
	text, err := fastjson.Decode[string](p.in[start:p.at])
	if err != nil {
		return raw
	}
	return []byte(text)
}

// unescapeASCII reads printable ASCII in which only quotes and backslashes are escaped, as in the usual value of a variable.
func unescapeASCII(raw []byte) (text []byte, ok bool) {
	text = make([]byte, 0, len(raw))
	escaped := false
	for _, c := range raw {
		switch {
		case !isPrintable(c), escaped && !needsEscape(c):
			return nil, false
		case c == '\\' && !escaped:
			escaped = true
		default:
			text, escaped = append(text, c), false
		}
	}
	return text, !escaped
}

func isPrintable(c byte) bool { return c >= ' ' && c <= '~' }

func needsEscape(c byte) bool { return c == '"' || c == '\\' }

// quote writes a text as a string.
func quote(text []byte) []byte {
	quoted := append(make([]byte, 0, len(text)+len(text)/2+2), '"')
	for _, c := range text {
		if !isPrintable(c) {
			return quoteAny(text)
		}
		if needsEscape(c) {
			quoted = append(quoted, '\\')
		}
		quoted = append(quoted, c)
	}
	return append(quoted, '"')
}

func quoteAny(text []byte) []byte {
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	_ = e.Encode(string(text)) // a string always has a JSON form
	return bytes.TrimRight(out.Bytes(), "\n")
}
