package payroll

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/payhub/payhub/internal/platform/latin"
)

// compareNames gives one of the results of a Verification of Payee. Two names match if they have the same words, in any case and order,
// with or without accents. They are close if one only lacks words, or spells them otherwise.
func compareNames(a, b string) PayeeCheck {
	first, second := wordsOf(a), wordsOf(b)
	hasSameWords := slices.Equal(slices.Sorted(slices.Values(first)), slices.Sorted(slices.Values(second)))
	switch {
	case hasSameWords && !haveOtherAccents(a, b):
		return PayeeMatches
	case len(first) == 0, len(second) == 0:
	case areClose(withoutTitles(first), withoutTitles(second)):
		return PayeeClose
	case slices.ContainsFunc(first, isLatin) != slices.ContainsFunc(second, isLatin): // One is in a script that is not transliterated.
		return PayeeNameless
	}
	return PayeeDiffers
}

// plainLetters drops apostrophes, and spells the letters of African and Turkic alphabets that have no accent to remove.
var plainLetters = strings.NewReplacer(
	"'", "", "’", "", "‘", "", "ʼ", "", "ʻ", "", "`", "",
	"ɓ", "b", "ɗ", "d", "ɖ", "d", "ƙ", "k", "ƴ", "y", "ɛ", "e", "ɔ", "o", "ŋ", "ng", "ɲ", "ny", "ə", "a",
)

func splitWords(name string) []string {
	return strings.FieldsFunc(name, func(c rune) bool { return !unicode.In(c, unicode.Letter, unicode.Digit, unicode.Mark) })
}

func wordsOf(name string) []string {
	return splitWords(plainLetters.Replace(strings.ToLower(latin.WithoutAccents(latin.Transliterate(name)))))
}

func isLatin(word string) bool {
	return !strings.ContainsFunc(word, func(c rune) bool { return c > unicode.MaxASCII })
}

// haveOtherAccents reports whether both names have accents on a word, and not the same ones. Hùng and Hưng are two names.
func haveOtherAccents(a, b string) bool {
	accented := func(name string) []string {
		words := splitWords(norm.NFKD.String(strings.ToLower(name)))
		return slices.DeleteFunc(words, func(w string) bool { return latin.WithoutAccents(w) == w })
	}
	others := accented(b)
	return slices.ContainsFunc(accented(a), func(word string) bool {
		hasSameLetters := func(other string) bool { return latin.WithoutAccents(other) == latin.WithoutAccents(word) }
		return slices.ContainsFunc(others, hasSameLetters) && !slices.Contains(others, word)
	})
}

// titles are forms of address and legal forms. They matter only if each name has another one.
var titles = strings.Fields(`mr mrs ms miss mx dr prof sir rev pastor chief hon eng engr ing alhaji alhaja hajia haji hajj sheikh mallam
	shri smt herr frau mme mlle dhr mevr sra bin binti bint bte ltd limited llc plc inc gmbh`)

func withoutTitles(words []string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return slices.Contains(titles, word) })
}

// maxNameWords bounds the search for a pairing.
const maxNameWords = 7

func areClose(a, b []string) bool {
	a, b = joinWords(a, b), joinWords(b, a)
	if len(a) > len(b) {
		a, b = b, a
	}
	return len(b) <= maxNameWords && pairWords(a, b, false)
}

// joinWords joins the neighbours that another name writes as one word, as in Abdul Rahman, or as joined initials.
func joinWords(words, other []string) (joined []string) {
	const maxParts = 4
	for len(words) > 0 {
		word, parts := words[0], 1
		for n := 2; n <= min(len(words), maxParts) && !slices.Contains(other, words[0]); n++ {
			whole, initials := sound(strings.Join(words[:n], "")), ""
			for _, part := range words[:n] {
				initials += part[:1]
			}
			isJoined := func(o string) bool { return sound(o) == whole || o == initials && n < len(words)+len(joined) }
			if i := slices.IndexFunc(other, isJoined); i >= 0 {
				word, parts = other[i], n
			}
		}
		joined, words = append(joined, word), words[parts:]
	}
	return joined
}

// pairWords reports whether each word has a partner of its own. Initials alone prove nothing, so one pair must be whole words.
func pairWords(words, others []string, hasWhole bool) bool {
	if len(words) == 0 {
		return hasWhole
	}
	for i, other := range others {
		isWhole := len(other) > 1 && areSpellings(words[0], other)
		if !isWhole && !abbreviates(words[0], other) && !abbreviates(other, words[0]) {
			continue
		}
		if pairWords(words[1:], slices.Delete(slices.Clone(others), i, i+1), hasWhole || isWhole) {
			return true
		}
	}
	return false
}

// abbreviates accepts an initial, a beginning such as Chris, and a contraction such as Md. Paul does not abbreviate Paula.
func abbreviates(short, word string) bool {
	switch {
	case !isLatin(short):
		return false
	case len(short) == 1:
		return word[0] == short[0]
	case len(word) < len(short)+3:
		return false
	case short == "mohd", short == "muhd", len(short) <= 3 && consonants(short) == short:
		return word[0] == short[0] && word[len(word)-1] == short[len(short)-1]
	}
	return (len(short) > 2 || short == "ma") && strings.HasPrefix(word, short)
}

// sounds unifies the letters by which systems of transliteration differ.
var sounds = strings.NewReplacer(
	"shch", "s", "sht", "s", "tsch", "k", "sch", "s", "tch", "k", "sh", "s", "zh", "s", "z", "s", "ch", "k", "c", "k", "q", "k", "x", "ks",
	"kh", "h", "gh", "h", "g", "h", "ph", "f", "th", "t", "dh", "d", "bh", "b", "dj", "d", "w", "v", "y", "i", "j", "i",
	"ae", "a", "oe", "o", "ue", "u", "ou", "u", "oo", "u", "ee", "i",
)

func sound(word string) string {
	if !isLatin(word) {
		return word
	}
	return string(slices.Compact([]byte(sounds.Replace(word))))
}

// shortVowels is for the spellings of long vowels, as in Satoh and Sarah.
var shortVowels = strings.NewReplacer("ou", "o", "oh", "o", "oo", "o", "ah", "a")

var withoutVowels = strings.NewReplacer("a", "", "e", "", "i", "", "o", "", "u", "")

func consonants(word string) string { return withoutVowels.Replace(word) }

// areSpellings reports whether two words may be one name. The ending must agree, because it often tells a sister from her brother.
func areSpellings(a, b string) bool {
	if a == b || !isLatin(a) || !isLatin(b) {
		return a == b
	}
	if sound(a) == sound(b) || sound(shortVowels.Replace(a)) == sound(shortVowels.Replace(b)) {
		return true
	}
	a, b = sound(a), sound(b)
	switch shorter := min(len(a), len(b)); {
	case a[len(a)-1] != b[len(b)-1], shorter < 4:
		return false
	case consonants(a) == consonants(b):
		return len(consonants(a)) > 2 && a[0] == b[0] || differByOneLetter(a, b)
	default:
		return shorter > 6 && a[0] == b[0] && differByOneLetter(a, b)
	}
}

func differByOneLetter(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1
}
