package message

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/payhub/payhub/internal/platform/latin"
)

// sepaSigns are the characters of the SEPA set beside letters, digits and the space.
const sepaSigns = "/-?:().,'+"

// sepaSpellings are for the signs that the SEPA set lacks.
var sepaSpellings = map[rune]string{'&': "+", '’': "'", '‘': "'", '"': "'", '–': "-", '—': "-", '_': "-", '€': "EUR"}

// text returns at most limit characters on one line, all of which XML and the character set allow.
func (d Debtor) text(raw string, limit int) string {
	visible := strings.Map(func(c rune) rune {
		if unicode.IsControl(c) || c == 0xFFFE || c == 0xFFFF {
			return ' '
		}
		return c
	}, raw)
	if d.SEPACharacters && !d.keepsScripts {
		visible = latin.Transliterate(visible)
	}
	if d.SEPACharacters {
		visible = inSEPASet(visible)
	}
	characters := []rune(strings.Join(strings.Fields(norm.NFC.String(visible)), " "))
	return strings.TrimSpace(string(characters[:min(len(characters), limit)]))
}

// inSEPASet removes accents, and writes a full stop for each character that has no spelling.
func inSEPASet(text string) string {
	var spelled strings.Builder
	for _, c := range latin.WithoutAccents(text) {
		spelling, listed := sepaSpellings[c]
		switch {
		case listed:
			spelled.WriteString(spelling)
		case unicode.In(c, unicode.Mn, unicode.Cf):
		case unicode.IsSpace(c):
			spelled.WriteByte(' ')
		case c <= unicode.MaxASCII && (unicode.In(c, unicode.Letter, unicode.Digit) || strings.ContainsRune(sepaSigns, c)):
			spelled.WriteRune(c)
		default:
			spelled.WriteByte('.')
		}
	}
	return spelled.String()
}

// losesLetters reports whether a text has a letter that becomes a full stop.
func (d Debtor) losesLetters(raw string) bool {
	isLost := func(c rune) bool { return c > unicode.MaxASCII && unicode.IsLetter(c) }
	return d.SEPACharacters && strings.ContainsFunc(latin.WithoutAccents(latin.Transliterate(raw)), isLost)
}
