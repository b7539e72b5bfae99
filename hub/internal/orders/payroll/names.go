package payroll

import (
	"regexp"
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
	case areClose(withoutTitles(first), withoutTitles(second)), areClose(withoutShortForms(a), withoutShortForms(b)):
		return PayeeClose
	case slices.ContainsFunc(first, isLatin) != slices.ContainsFunc(second, isLatin): // One is in a script that is not transliterated.
		return PayeeNameless
	}
	return PayeeDiffers
}

// plainLetters drops apostrophes, and spells the letters of African and Central Asian alphabets that have no accent to remove.
var plainLetters = strings.NewReplacer(
	"'", "", "’", "", "‘", "", "ʼ", "", "ʻ", "", "`", "",
	"ɓ", "b", "ɗ", "d", "ɖ", "d", "ƙ", "k", "ƴ", "y", "ɛ", "e", "ɔ", "o", "ŋ", "ng", "ɲ", "ny", "ə", "a",
	"ә", "a", "ғ", "g", "қ", "k", "ң", "n", "ө", "o", "ұ", "u", "ү", "u", "һ", "h", "ҳ", "h", "ҷ", "j",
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

// titles are forms of address, links to a relative and legal forms. They matter only if each name has another one.
var titles = strings.Fields(`mr mrs ms miss mx master madam dame dr doctor prof professor sir rev fr pastor chief hon
	eng engr ing barr adv capt col sgt jr jnr junior sr snr senior
	alhaji alhaja alhaj elhadj elhadji hajia hajiya haji hajj hajjah sheikh mallam malam ato weizero bwana
	shri smt thiru tmt bapak bpk ibu sdr sdri encik tuan puan cik datuk dato khun nangsao
	herr frau mme mlle madame monsieur mademoiselle maitre dhr mevr mw mnr mev mej sra srta
	senor senora sig signor signora pani
	bin binti bint bte bt ibn and und et of
	ltd limited llc plc inc company corp corporation pty pvt private gmbh sarl bv sdn bhd`)

func withoutTitles(words []string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return slices.Contains(titles, word) })
}

// shortForm finds what may be a title or a degree in any language, such as Mgr., S.E. or s/o. It leaves a single initial.
var shortForm = regexp.MustCompile(`(^|[\s,])(\pL{2,5}\.\S*|\pL/\pL{1,2}\b)|,\s*(\pL{1,4}\.)+\pL*\s*$`)

// titlesOrNames are titles that some people have as a name.
var titlesOrNames = strings.Fields("bishop imam bi sri nai nang daw don dona pan en or co")

// withoutShortForms returns the words of a name without all that may be a title, or none if only one would be left.
func withoutShortForms(name string) []string {
	words := withoutTitles(wordsOf(shortForm.ReplaceAllString(name, " ")))
	words = slices.DeleteFunc(words, func(word string) bool { return slices.Contains(titlesOrNames, word) })
	if len(words) < 2 {
		return nil
	}
	return words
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
			whole, initials := strings.Join(words[:n], ""), ""
			for _, part := range words[:n] {
				initials += part[:1]
			}
			isJoined := func(o string) bool { return soundAlike(o, whole) || o == initials && n < len(words)+len(joined) }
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

// nicknames are common ones that are no part of their names. Each has the beginning of those.
var nicknames = map[string]string{
	"andy": "andre", "becky": "rebec", "betty": "eli", "bill": "will", "bob": "robert", "dave": "david", "jim": "james", "joe": "jose",
	"kate": "kath", "liz": "eli", "maggie": "marg", "mike": "michael", "nick": "nic", "steve": "ste", "tom": "thom", "tony": "anth",
	"paco": "francisco", "pepe": "jose", "sasha": "ale",
}

// abbreviates accepts an initial, a beginning such as Chris, an ending such as Emeka, and a contraction such as Md.
// Paul does not abbreviate Paula.
func abbreviates(short, word string) bool {
	switch {
	case !isLatin(short):
		return false
	case len(short) == 1:
		return word[0] == short[0]
	case nicknames[short] != "" && strings.HasPrefix(word, nicknames[short]):
		return true
	case len(word) < len(short)+3:
		return false
	case short == "mohd", short == "muhd", len(short) <= 3 && consonants(short) == short:
		return word[0] == short[0] && word[len(word)-1] == short[len(short)-1]
	}
	isBeginning := (len(short) > 2 || short == "ma") && strings.HasPrefix(word, short)
	return isBeginning || len(short) > 3 && strings.HasSuffix(word, short)
}
