// Package mask hides personal data and secrets before they leave the process: in logs, and in the records that exporters
// send. What is hidden is said once, by the names of fields and by patterns (docs/reference/masking.md). In records a value is
// replaced by a pseudonym, the same for the same value, so that records can still be joined.
package mask

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"hash"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Fields are the names of fields that are hidden when nothing else is said, whatever is in them. Capitals, - and _ do
// not count; * at the beginning stands for anything.
var Fields = slices.Concat(persons, freeText, secrets)

// persons are those of people, and secrets those that nobody has to see, whoever it is.
var persons = []string{
	"partyIdentifier", "partyIdIdentifier", "partySubIdOrType", "*partyId", "payeePartyIds", "primaryIdentifier",
	"secondaryIdentifier", "idValue", "identityId", "*msisdn", "*phoneNumber", "*email", "*emailAddress", "*iban", "*accountNumber", "account",
	"accountId", "externalAccountId", "holder", "*firstName", "*middleName", "*lastName", "*fullName", "displayName", "complexName",
	"dateOfBirth", "personalInfo", "kycInformation", "nationalId", "passport", "address", "latitude", "longitude", "ilpPacket",
	"payerName", "payeeName", "payerAccount", "payeeAccount", "iso20022", "accountAttributes",
}

// freeText are the fields of the hub's requests in which a caller can write anything.
var freeText = []string{"note", "customData", "extensionList", "descriptionText", "refundReason"}

var secrets = []string{
	"cardNumber", "pan", "cvv", "cvc", "pin", "otp", "authenticationValue", "*password", "passwd", "*secret", "apiKey", "*token",
	"authorization", "credentials", "securityCredential",
}

// Patterns are the names of all patterns: numbers of cards (with their check digit), IBANs, phone numbers, e-mail
// addresses, and tokens of JWT and of Authorization headers.
var Patterns = []string{"pan", "iban", "msisdn", "email", "token"}

// kept are fields whose text is left as it is, also where it looks like a pattern: what operators and auditors go by.
var kept = []string{
	"transactionId", "clientRefId", "correlationId", "clientCorrelationId", "requestId", "transactionRequestId", "transferId", "quoteId", "batchId",
	"originalTransactionId", "reference", "businessKey", "amount", "timestamp", "resource", "checksum", "processInstanceKey", "elementInstanceKey",
	"jobKey", "key", "by", "assignee", "candidateUsers", "candidateUsersList", "createdBy", "decidedBy",
}

// Options say what is hidden.
type Options struct {
	// Fields are names of fields, as Fields, which "usual" among them stands for; Patterns some of Patterns. nil takes all
	// of those, an empty list nothing. "unlisted" among Fields also hides every variable that is not known to be harmless,
	// and "clear:NAME" declares one harmless.
	Fields, Patterns []string
	// Key makes the pseudonyms: who does not have it cannot find out a value by trying.
	Key []byte
}

// treatment is what happens to the text of a field.
type treatment uint8

const (
	patterns treatment = iota // hides what looks like a pattern
	hide                      // hides all
	keep                      // hides nothing
	harmless                  // as patterns, even where unlisted variables are hidden
	staff                     // as harmless, for an object that says which user acted
)

// Masker hides what its options say. It is safe for use by many goroutines.
type Masker struct {
	fields     map[string]treatment // by folded name
	endings    []ending
	typed      bool // values of variables are JSON, not texts of JSON
	parties    bool // payer and payee are hidden where they are strings
	unlisted   bool // in variables, every field without a treatment is hidden
	inEnvelope bool // a field of a record's envelope is hidden
	patterns   map[string]bool
	hashes     sync.Pool
	seen       atomic.Pointer[map[string]treatment] // names as they were met; a map is never changed
}

// ending is what happens to all fields whose folded names end so.
type ending struct {
	name string
	treatment
}

// New makes a masker; an error names a pattern that there is not.
func New(o Options) (*Masker, error) {
	m := &Masker{fields: map[string]treatment{}, patterns: map[string]bool{}}
	if o.Fields == nil {
		o.Fields = Fields
	}
	if o.Patterns == nil {
		o.Patterns = Patterns
	}
	for _, name := range kept {
		m.fields[fold(name)] = keep
	}
	for _, name := range harmlessFields {
		m.fields[fold(name)] = harmless
	}
	for _, name := range staffRecords {
		m.fields[fold(name)] = staff
	}
	fields := slices.Clone(o.Fields)
	if at := slices.Index(fields, "usual"); at >= 0 {
		fields = slices.Replace(fields, at, at+1, Fields...)
	}
	for _, name := range fields {
		field, isClear := strings.CutPrefix(name, clearPrefix)
		switch {
		case fold(field) == "":
			return nil, fmt.Errorf("mask.fields has %q, which is not a field name", name)
		case name == unlistedKeyword:
			m.unlisted = true
		case isClear:
			m.treat(field, harmless)
		default:
			m.treat(field, hide)
		}
	}
	for _, name := range o.Patterns {
		if !slices.Contains(Patterns, name) {
			return nil, fmt.Errorf("mask.patterns has %q: there are %s", name, strings.Join(Patterns, ", "))
		}
		m.patterns[name] = true
	}
	m.inEnvelope = m.hidesEnvelope()
	m.seen.Store(&map[string]treatment{})
	m.hashes.New = func() any { return hmac.New(sha256.New, o.Key) }
	return m, nil
}

// treat says what happens to a field, or with * to all with that end.
func (m *Masker) treat(name string, t treatment) {
	if strings.HasPrefix(name, "*") {
		m.endings = append(m.endings, ending{fold(name), t})
		return
	}
	m.fields[fold(name)] = t
}

// fold gives names that are the same one form.
func fold(name string) string {
	return string(appendFolded(nil, []byte(name)))
}

func appendFolded(dst, name []byte) []byte {
	for _, c := range name {
		switch {
		case c >= 'A' && c <= 'Z':
			dst = append(dst, c+'a'-'A')
		case c != '-' && c != '_' && c != '*' && c != ' ':
			dst = append(dst, c)
		}
	}
	return dst
}

// maxSeen bounds the names that are remembered: models may have any.
const maxSeen = 512

// of says what happens to a field.
func (m *Masker) of(name []byte) treatment {
	seen := *m.seen.Load()
	t, ok := seen[string(name)]
	if ok || len(seen) == maxSeen {
		if !ok {
			t = m.judge(name)
		}
		return t
	}
	more := make(map[string]treatment, len(seen)+1)
	maps.Copy(more, seen)
	t = m.judge(name)
	more[string(name)] = t
	m.seen.Store(&more) // another one's may be lost, and is judged again
	return t
}

func (m *Masker) judge(name []byte) treatment {
	var space [64]byte
	folded := appendFolded(space[:0], name)
	t, listed := m.fields[string(folded)] // without an allocation
	if listed && t != harmless && t != staff {
		return t
	}
	for _, e := range m.endings {
		if len(folded) >= len(e.name) && string(folded[len(folded)-len(e.name):]) == e.name {
			return e.treatment
		}
	}
	return t
}

// pseudonymPrefix begins what stands for a hidden value.
const pseudonymPrefix = "masked-"

// appendPseudonym appends what stands for a value: blanks, signs and capitals do not count, so that a phone number is
// the same however it was written.
func (m *Masker) appendPseudonym(dst, value []byte) []byte {
	if strings.HasPrefix(string(value), pseudonymPrefix) {
		return append(dst, value...)
	}
	var space [128]byte
	plain := space[:0]
	for _, c := range value {
		switch {
		case c >= 'A' && c <= 'Z':
			plain = append(plain, c+'a'-'A')
		case c != ' ' && c != '-' && c != '+':
			plain = append(plain, c)
		}
	}
	h := m.hashes.Get().(hash.Hash)
	defer m.hashes.Put(h)
	h.Reset()
	h.Write(plain)
	var sum [sha256.Size]byte
	dst = append(dst, pseudonymPrefix...)
	return base64.RawURLEncoding.AppendEncode(dst, h.Sum(sum[:0])[:12])
}
