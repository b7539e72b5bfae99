package mask

// treatment is what happens to the text of a field. Every treatment but keep and identifier also hides what looks like a pattern.
type treatment uint8

const (
	unlisted   treatment = iota // hidden in exports and in variables
	hide                        // hidden everywhere
	keep                        // never hidden
	identifier                  // never hidden if it is one word
	harmless                    // readable if it is one word
	chosen                      // as harmless, unless a part of it looks like a phone or card number
	code                        // readable if it has the form of a code
	cleared                     // readable
	staff                       // as harmless, for an object that records which user acted
	structure                   // readable outside of variables, and unlisted in them
)

// admits reports whether a text may stay readable in an export or a variable. A flow can put a name or a sentence into a field that is
// meant for a state or a code, so the text must also have the form of one.
func (t treatment) admits(text []byte) bool {
	switch t {
	case keep, cleared:
		return true
	case identifier, harmless, chosen, staff:
		return isOneWord(text)
	case code:
		return isCode(text)
	}
	return false
}

// isOneWord reports whether a text is printable ASCII without blanks, escapes and objects.
func isOneWord(text []byte) bool {
	for _, c := range text {
		if c <= ' ' || c > '~' || c == '\\' || c == '{' {
			return false
		}
	}
	return true
}

// isCode reports whether a text has the form of OVER_LIMIT, AC01 or 500.001.1001.
func isCode(text []byte) bool {
	for _, c := range text {
		if (c < 'A' || c > 'Z') && !isDigit(c) && c != '_' && c != '.' && c != '-' {
			return false
		}
	}
	return true
}
