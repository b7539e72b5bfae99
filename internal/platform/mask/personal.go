package mask

import (
	"crypto/rand"
	"slices"
)

// flowTexts are the fields of responses into which a flow, a worker or a provider can write a name.
var flowTexts = []string{
	"reason", "errorMessage", "errorDescription", "evaluationFailure", "failureMessage", "correlationKey", "messageId", "businessId",
}

// Personal makes a masker that hides personal data as well as secrets, for viewers. typed is as for Secrets. fields are those of
// the configuration, and add to the usual ones.
func Personal(typed bool, fields []string) *Masker {
	// A batch's result has names of its own for parties.
	fields = slices.Concat(flowTexts, fields, []string{"payer_identifier", "payee_identifier"})
	m, _ := New(Options{Fields: fields, Key: []byte(rand.Text())}) // fails only for an unknown pattern
	m.typed, m.forViewers = typed, true
	return m
}

// hidesCode reports whether a code in a response is a flow's prose. The API's own codes are single words, but not always in capitals.
func (m *Masker) hidesCode(text []byte, t treatment) bool {
	return m.forViewers && t == code && !isOneWord(text)
}
