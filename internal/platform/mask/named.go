package mask

import "strings"

// named finds the value of a hidden field that is written at the beginning of a text: token=abc in an address or a form,
// "pin":"1234" in a piece of JSON among other words. end 0: there is none.
func (m *Masker) named(text []byte) (start, end int) {
	name := run(text, "-_")
	at, quoted := name, false
	for at < len(text) && (text[at] == '"' || text[at] == '\\') {
		at, quoted = at+1, true
	}
	if name == 0 || at == len(text) || text[at] != '=' && (text[at] != ':' || !quoted) || m.of(text[:name]) != hide {
		return 0, 0
	}
	for at++; at < len(text) && (text[at] == '"' || text[at] == '\\' || quoted && text[at] == ' '); {
		at++
	}
	start = at
	for at < len(text) && text[at] > ' ' && strings.IndexByte("\"\\'&;,=<>(){}[]#", text[at]) < 0 {
		at++
	}
	if at == start {
		return 0, 0
	}
	return start, at
}

// Value hides what is in a text that has a name and stands outside of records, as an attribute of a trace or a label of a
// metric does.
func (m *Masker) Value(name, text string) string {
	switch t := m.of([]byte(name)); {
	case t == keep || t == identifier:
		return text
	case t == hide || m.hidesCode([]byte(text), t):
		if text == "" {
			return text
		}
		return string(m.appendPseudonym(nil, []byte(text)))
	}
	if out, changed := m.appendText(nil, []byte(text)); changed {
		return string(out)
	}
	return text
}

// lineNamed hides the values of hidden fields in a log line. Where a machine listens stays.
func (m *Masker) lineNamed(line string) string {
	if !strings.Contains(line, "=") && !strings.Contains(line, `":`) {
		return line
	}
	text, at := []byte(line), 0
	var out strings.Builder
	for i := range text {
		if i < at || !isWord(text[i]) || i > 0 && (isWord(text[i-1]) || text[i-1] == '-' || text[i-1] == '_') {
			continue
		}
		if start, end := m.named(text[i:]); end > 0 && !networkAddress(line[i+start:i+end]) {
			out.WriteString(line[at:i+start] + hidden)
			at = i + end
		}
	}
	return out.String() + line[at:]
}
