package mask

import (
	"crypto/rand"
	"regexp"
	"slices"
)

// Secrets makes a masker that hides cards and secrets, and leaves people as they are: for operators, who have to know whose payment it is.
// typed says that the values of variables are JSON, as in the operations API; else they are texts of JSON, as in records. A hidden value has
// the same pseudonym as long as the masker is used.
func Secrets(typed bool) *Masker {
	// It fails only for an unknown pattern.
	m, _ := newMasker(Options{Fields: secrets, Patterns: []string{"pan", "token"}, Key: []byte(rand.Text())})
	m.typed, m.showsAll = typed, true
	for _, name := range slices.Concat(persons, []string{"payer", "payee", "*identifier"}) { // a long phone number may pass for a card
		m.treat(name, keep)
	}
	return m
}

var pseudonym = regexp.MustCompile(pseudonymPrefix + `[\w-]{16}`)

// Masked tells whether a text has a pseudonym in it: it is not what it was.
func Masked(text []byte) bool { return pseudonym.Match(text) }
