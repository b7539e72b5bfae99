package payroll

import (
	"slices"
	"strings"
)

// sounds unifies the letters by which systems of transliteration differ.
var sounds = strings.NewReplacer(
	"shch", "s", "sht", "s", "tsch", "k", "sch", "s", "tch", "k", "sh", "s", "zh", "s", "z", "s", "ch", "k", "c", "k", "q", "k", "x", "ks",
	"kh", "h", "gh", "h", "g", "h", "ph", "f", "th", "t", "dh", "d", "bh", "b", "dj", "d", "w", "v", "y", "i", "j", "i",
	"ae", "a", "oe", "o", "ue", "u", "ou", "u", "oo", "u", "ee", "i",
)

func sound(word string) string {
	return string(slices.Compact([]byte(sounds.Replace(word))))
}

// spellingSystems are for the letters that mean different sounds in different countries. They get a word between spaces.
var spellingSystems = []*strings.Replacer{
	strings.NewReplacer(),
	// Long vowels, as in Satoh and Sarah
	strings.NewReplacer("ou", "o", "oh", "o", "ow", "o", "oo", "o", "ah", "a"),
	// French, as in Aïcha, Diallo and Ousmane
	strings.NewReplacer("tch", "ch", "ch", "sh", "dj", "j", " dia", " ja", " dio", " jo", " ou", " w", "gu", "g", "ss", "s", "e ", " "),
	// Arabic, as in El Sayed, Gamal and Abdel
	strings.NewReplacer(" el", " al", "del", "dul", "dal", "dul", "gh", "gh", "g", "j", "dh", "z", "th", "s", "kh", "k", "eh ", "a ",
		"ey", "ay", "ei", "ai"),
	// Somali, as in Maxamed and Cali
	strings.NewReplacer("x", "h", "ch", "ch", " ca", " a", " cu", " u", " ci", " i"),
	// The final vowel that Swahili and Hausa add, as in Saidi and Aminu
	strings.NewReplacer("i ", " ", "u ", " "),
	// Indonesian before 1972, Greek and German, as in Achmad, Chatzis and Wassili
	strings.NewReplacer("sch", "sh", "ch", "h", "tj", "c", "dj", "j", "oe", "u", "ff", "v", "tz", "ts", "z", "ts"),
	// Spanish, Portuguese and Italian, as in Ximena, Helena and Lucia
	strings.NewReplacer(" h", " ", "x", "j", "b", "v", "ce", "se", "ci", "si", "ge", "je", "gi", "ji", "qu", "k", "ll", "y"),
	// Slavic iotation, as in Yelena and Tatiana
	strings.NewReplacer("ye", "e", "ie", "e", "yo", "e", "io", "e", "ya", "a", "ia", "a", "yu", "u", "iu", "u", "tc", "ts", "c", "ts"),
	// Korean, as in Seong, Bak and Lee
	strings.NewReplacer("eo", "u", "eu", "u", "ou", "u", " park ", " pak ", " lee ", " i ", " rhee ", " i ", "oe", "oi", "ui", "i",
		" b", " p", " g", " k", " d", " t", " ch", " j", " woo", " u"),
	// Japanese by Hepburn, as in Tsuji
	strings.NewReplacer("tsu", "tu", "chi", "ti", "ji", "zi", "fu", "hu", "sho", "syo", "shu", "syu", "mb", "nb", "mp", "np"),
	// The sound of Zhukov, Joukov and Dzhon
	strings.NewReplacer("dzh", "j", "zh", "j", "dj", "j"),
	// Further variants, as in McLeod, Stephen, Wongsawad and Lü
	strings.NewReplacer(" mc", " mac", "ph", "v", "d ", "t ", " lv ", " lu "),
}

// soundAlike reports whether two words sound the same in one system.
func soundAlike(a, b string) bool {
	if a == b || !isLatin(a) || !isLatin(b) {
		return a == b
	}
	return slices.ContainsFunc(spellingSystems, func(system *strings.Replacer) bool {
		return soundIn(system, a) == soundIn(system, b)
	})
}

func soundIn(system *strings.Replacer, word string) string {
	spoken := sound(strings.TrimSpace(system.Replace(" " + word + " ")))
	if consonants(spoken) == spoken { // Li and Lu must keep their only vowel.
		return sound(word)
	}
	return spoken
}

var withoutVowels = strings.NewReplacer("a", "", "e", "", "i", "", "o", "", "u", "")

func consonants(word string) string { return withoutVowels.Replace(word) }

// areSpellings reports whether two words may be one name. The ending must agree, because it often tells a sister from her brother.
func areSpellings(a, b string) bool {
	if a == b || !isLatin(a) || !isLatin(b) {
		return a == b
	}
	return slices.ContainsFunc(spellingSystems, func(system *strings.Replacer) bool {
		return areNear(soundIn(system, a), soundIn(system, b))
	})
}

// areNear compares two sounds.
func areNear(a, b string) bool {
	switch shorter := min(len(a), len(b)); {
	case a == b:
		return true
	case shorter > 5 && withOneNasal(a) == withOneNasal(b):
		return true
	case shorter < 4, a[len(a)-1] != b[len(b)-1]:
		return false
	case consonants(a) == consonants(b):
		return len(consonants(a)) > 2 && a[0] == b[0] || differByOneLetter(a, b)
	default:
		return shorter > 6 && a[0] == b[0] && differByOneLetter(a, b)
	}
}

// withOneNasal gives the sounds of final m, n and ng one spelling, as in Subramaniam and Agyemang.
func withOneNasal(spoken string) string {
	for _, nasal := range []string{"m", "n", sound("ng")} {
		if stem, found := strings.CutSuffix(spoken, nasal); found {
			return stem + "~"
		}
	}
	return spoken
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
