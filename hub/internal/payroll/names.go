package payroll

import (
	"slices"
	"strings"
	"unicode"

	"github.com/payhub/payhub/internal/platform/latin"
)

// sameName reports whether two names have the same words. Case, accents, punctuation and the order of words make no difference, and
// neither does the transliteration of Greek or Cyrillic. A further word or an initial does.
func sameName(a, b string) bool { return slices.Equal(wordsOf(a), wordsOf(b)) }

var withoutApostrophes = strings.NewReplacer("'", "", "’", "", "ʼ", "", "`", "")

func wordsOf(name string) []string {
	plain := strings.ToLower(latin.WithoutAccents(latin.Transliterate(withoutApostrophes.Replace(name))))
	words := strings.FieldsFunc(plain, func(c rune) bool { return !unicode.In(c, unicode.Letter, unicode.Digit, unicode.Mark) })
	slices.Sort(words)
	return words
}
