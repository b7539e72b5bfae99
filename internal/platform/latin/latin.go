// Package latin spells names in plain Latin letters, for files with a small character set and for comparisons.
package latin

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// plainLetters are for the Latin letters that Unicode does not decompose into a letter and an accent.
var plainLetters = map[rune]string{
	'ß': "ss", 'Æ': "AE", 'æ': "ae", 'Œ': "OE", 'œ': "oe", 'Ø': "O", 'ø': "o",
	'Ł': "L", 'ł': "l", 'Đ': "D", 'đ': "d", 'Ð': "D", 'ð': "d",
	'Þ': "TH", 'þ': "th", 'ı': "i", 'Ħ': "H", 'ħ': "h",
}

// isAccent leaves out the marks of other scripts, many of which are vowels.
func isAccent(c rune) bool { return c >= 0x300 && c <= 0x36F }

// WithoutAccents removes accents, and spells letters such as ß and ø with those of ASCII.
func WithoutAccents(text string) string {
	var plain strings.Builder
	for _, c := range norm.NFKD.String(text) {
		if spelling, listed := plainLetters[c]; listed {
			plain.WriteString(spelling)
		} else if !isAccent(c) {
			plain.WriteRune(c)
		}
	}
	return plain.String()
}

var letters = map[rune]string{
	'α': "a", 'β': "v", 'γ': "g", 'δ': "d", 'ε': "e", 'ζ': "z", 'η': "i", 'θ': "th", 'ι': "i", 'κ': "k", 'λ': "l", 'μ': "m", 'ν': "n",
	'ξ': "x", 'ο': "o", 'π': "p", 'ρ': "r", 'σ': "s", 'ς': "s", 'τ': "t", 'υ': "y", 'φ': "f", 'χ': "ch", 'ψ': "ps", 'ω': "o",
	'ϊ': "i", 'ΐ': "i", 'ϋ': "y", 'ΰ': "y",

	'а': "a", 'б': "b", 'в': "v", 'г': "g", 'д': "d", 'е': "e", 'ж': "zh", 'з': "z", 'и': "i", 'й': "y", 'к': "k", 'л': "l", 'м': "m",
	'н': "n", 'о': "o", 'п': "p", 'р': "r", 'с': "s", 'т': "t", 'у': "u", 'ф': "f", 'х': "h", 'ц': "ts", 'ч': "ch", 'ш': "sh",
	'щ': "sht", 'ъ': "a", 'ь': "", 'ю': "yu", 'я': "ya",
	'ы': "y", 'э': "e", 'є': "ye", 'і': "i", 'ї': "yi", 'ґ': "g",
	'ђ': "dj", 'ј': "j", 'љ': "lj", 'њ': "nj", 'ћ': "c", 'џ': "dz", 'ѓ': "gj", 'ќ': "kj", 'ѕ': "dz",
}

// Transliterate spells Greek as passports do (ELOT 743), and Cyrillic by Bulgaria's official system, which it extends by the letters of
// the other Slavic languages. It leaves all other characters.
func Transliterate(text string) string {
	written := []rune(norm.NFC.String(text))
	at := func(i int) rune {
		if i < 0 || i >= len(written) {
			return ' '
		}
		return written[i]
	}
	var spelled strings.Builder
	for i, c := range written {
		spelling, listed := spell(func(offset int) rune { return at(i + offset) })
		amidCapitals := unicode.IsUpper(at(i-1)) || unicode.IsUpper(at(i+1))
		switch {
		case !listed:
			spelled.WriteRune(c)
		case spelling == "" || !unicode.IsUpper(c):
			spelled.WriteString(spelling)
		case amidCapitals:
			spelled.WriteString(strings.ToUpper(spelling))
		default:
			spelled.WriteString(strings.ToUpper(spelling[:1]) + spelling[1:])
		}
	}
	return spelled.String()
}

// baseOf returns a letter in lower case, and without an accent that does not change its spelling.
func baseOf(c rune) rune {
	c = unicode.ToLower(c)
	if _, listed := letters[c]; listed || c <= unicode.MaxASCII {
		return c
	}
	return []rune(norm.NFD.String(string(c)))[0]
}

// spell returns the spelling of near(0). near returns the character at a distance from it.
func spell(near func(offset int) rune) (spelling string, listed bool) {
	before, c, after := baseOf(near(-1)), baseOf(near(0)), baseOf(near(1))
	followsStress := strings.ContainsRune("άέήό", unicode.ToLower(near(-1))) // The two vowels are then spoken apart.
	endsDiphthong := c == 'υ' && strings.ContainsRune("αεη", before) && !followsStress
	// μπ is b at either end of a word.
	isB := func(offset int) bool {
		isWithinWord := unicode.IsLetter(near(offset-1)) && unicode.IsLetter(near(offset+2))
		return baseOf(near(offset)) == 'μ' && baseOf(near(offset+1)) == 'π' && !isWithinWord
	}
	switch {
	case isB(0):
		return "b", true
	case isB(-1):
		return "", true
	case c == 'υ' && before == 'ο' && !followsStress:
		return "u", true
	case endsDiphthong && (strings.ContainsRune("θκξπσςτφχψ", after) || !unicode.IsLetter(after)):
		return "f", true
	case endsDiphthong:
		return "v", true
	case c == 'γ' && strings.ContainsRune("γξχ", after):
		return "n", true
	case c == 'ь' && after == 'о':
		return "y", true
	}
	spelling, listed = letters[c]
	return spelling, listed
}
