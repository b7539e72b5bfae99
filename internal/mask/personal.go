package mask

import (
	"crypto/rand"
	"slices"
)

// Personal makes a masker that hides personal data as well as secrets, for viewers. typed is as for Secrets. fields are those of
// the configuration, and add to the usual ones.
func Personal(typed bool, fields []string) *Masker {
	// The operations API has names of its own for parties, and a note is free text.
	fields = slices.Concat(Fields, fields, []string{"*partyId", "payer_identifier", "payee_identifier", "note"})
	m, _ := New(Options{Fields: fields, Key: []byte(rand.Text())}) // fails only for an unknown pattern
	m.typed, m.parties = typed, true
	return m
}
