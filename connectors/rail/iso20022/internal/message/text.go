package message

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// sepaSigns are the characters of the SEPA set beside letters, digits and the space.
const sepaSigns = "/-?:().,'+"

// sepaSpellings are for the characters that are not a letter of the SEPA set with an accent.
var sepaSpellings = map[rune]string{
	'ß': "ss", 'Æ': "AE", 'æ': "ae", 'Œ': "OE", 'œ': "oe", 'Ø': "O", 'ø': "o",
	'Ł': "L", 'ł': "l", 'Đ': "D", 'đ': "d", 'Ð': "D", 'ð': "d",
	'Þ': "TH", 'þ': "th", 'ı': "i", 'Ħ': "H", 'ħ': "h",
	'&': "+", '’': "'", '‘': "'", '"': "'", '–': "-", '—': "-", '_': "-", '€': "EUR",
}

// text returns at most limit characters on one line, all of which XML and the character set allow.
func (d Debtor) text(raw string, limit int) string {
	visible := strings.Map(func(c rune) rune {
		if unicode.IsControl(c) || c == 0xFFFE || c == 0xFFFF {
			return ' '
		}
		return c
	}, raw)
	if d.SEPACharacters {
		visible = inSEPASet(visible)
	}
	characters := []rune(strings.Join(strings.Fields(norm.NFC.String(visible)), " "))
	return strings.TrimSpace(string(characters[:min(len(characters), limit)]))
}

// inSEPASet removes accents, and writes a full stop for each character that has no spelling.
func inSEPASet(text string) string {
	var spelled strings.Builder
	for _, c := range norm.NFKD.String(text) {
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
