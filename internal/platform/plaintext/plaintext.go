// Package plaintext reduces a caller's text to what every provider's firewall and every core's database accepts.
package plaintext

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// minLength is the shortest remark that M-PESA accepts.
const minLength = 2

// Of returns at most limit ASCII letters, digits and single spaces. A letter loses its accents, and any other character separates
// words. The result is empty if fewer than two characters remain.
func Of(text string, limit int) string {
	text = strings.Map(func(c rune) rune {
		switch {
		case unicode.Is(unicode.Mn, c):
			return -1
		case c > unicode.MaxASCII:
			return ' '
		case unicode.IsLetter(c), unicode.IsDigit(c):
			return c
		}
		return ' '
	}, norm.NFD.String(text))
	text = strings.Join(strings.Fields(text), " ")
	text = strings.TrimSpace(text[:min(len(text), limit)])
	if len(text) < minLength {
		return ""
	}
	return text
}
