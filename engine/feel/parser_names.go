package feel

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// learn remembers a name that could not be read without knowing it, such as "Applicant Age" or "a-b" (DMN 10.3.1.2:
// names may hold spaces and operators, and what is in scope decides). The Camunda profile has no such names.
func (p *parser) learn(name string) { p.names = withName(p, p.names, name) }

// withName adds a name to a list that has the longest first, unless it is an identifier or cannot occur in the source.
func withName(p *parser, names []string, name string) []string {
	if p.profile != DMN {
		return names
	}
	plain := scanner{src: name}
	first := plain.word()
	if first == name || first == "" || !strings.Contains(p.src, first) || slices.Contains(names, name) {
		return names
	}
	at, _ := slices.BinarySearchFunc(names, name, func(a, b string) int { return len(b) - len(a) })
	return slices.Insert(names, at, name)
}

// longestName returns the longest of the names that text begins with, and how much of text it takes.
func longestName(names []string, text string) (string, int) {
	for _, name := range names {
		if end := matchWords(text, name); end > 0 {
			return name, end
		}
	}
	return "", 0
}

// parseKnownName takes the longest known name or key that stands here, unless it is only the start of a longer name.
func parseKnownName(p *parser, orKey bool) (string, bool) {
	name, n := longestName(p.names, p.src[p.pos:])
	if key, k := longestName(p.keys, p.src[p.pos:]); orKey && k > n {
		name, n = key, k
	}
	if n == 0 {
		return "", false
	}
	start := p.pos
	if parseVariableName(p); p.pos > start+n {
		p.pos = start
		return "", false
	}
	p.pos = start + n
	return name, true
}

// parseVariableName takes a name. In the DMN profile that is all the words up to a keyword, because nothing else can
// follow a name without an operator.
func parseVariableName(p *parser) (string, bool) {
	quoted := p.peek() == '`'
	name, ok := p.name()
	if !ok || quoted || p.profile != DMN {
		return name, ok
	}
	words := []string{name}
	for {
		end := p.pos
		p.space()
		start := p.pos
		parseDigits(p)
		p.word()
		word := p.src[start:p.pos]
		if word == "" || reserved(word) || endsName(p, word) {
			p.pos = end
			return strings.Join(words, " "), true
		}
		words = append(words, word)
	}
}

// endsName reports whether a word that is not reserved is an operator when it follows a name.
func endsName(p *parser, word string) bool {
	return p.profile == DMN && (word == "between" || word == "instance")
}

func parseArgumentName(p *parser) string {
	p.space()
	if name, found := parseKnownName(p, true); found {
		return name
	}
	return p.words()
}

// matchWords returns how much of text is the name; 0 when it is not at its beginning.
func matchWords(text, name string) int {
	at := 0
	for i := 0; i < len(name); {
		if isJSONSpace(name[i]) {
			spaces := scanner{src: text, pos: at}
			if spaces.space(); spaces.pos == at {
				return 0
			}
			at = spaces.pos
			for i < len(name) && isJSONSpace(name[i]) {
				i++
			}
			continue
		}
		if at >= len(text) || text[at] != name[i] {
			return 0
		}
		at++
		i++
	}
	last, _ := utf8.DecodeLastRuneInString(name)
	next, _ := utf8.DecodeRuneInString(text[at:])
	if isNamePart(last) && isNamePart(next) {
		return 0
	}
	return at
}
