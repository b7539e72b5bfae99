package mask

import (
	"crypto/rand"
	"slices"
)

// Personal makes a masker that hides personal data as well as secrets, for viewers. typed is as for Secrets. fields are those of
// the configuration, and add to the usual ones.
func Personal(typed bool, fields []string) *Masker {
	// A batch's result has names of its own for parties.
	fields = slices.Concat(Fields, fields, []string{unlistedKeyword, "payer_identifier", "payee_identifier"})
	m, _ := New(Options{Fields: fields, Key: []byte(rand.Text())}) // fails only for an unknown pattern
	m.typed, m.parties = typed, true
	return m
}
