// Package mask hides personal data and secrets before they leave the process: in logs, and in the records that exporters send
// (docs/guides/operate/personal-data.md). In records and in variables, every string is hidden unless its field is listed as readable.
// A value is replaced by a pseudonym, the same for the same value, so that records can still be joined.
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

// Fields are the names of fields that are hidden wherever they occur, whatever is in them. Capitals, - and _ do
// not count; * at the beginning stands for anything.
var Fields = slices.Concat(persons, freeText, secrets)

// persons are those of people, and secrets those that nobody has to see, whoever it is.
var persons = []string{
	"partyIdentifier", "partyIdIdentifier", "partySubIdOrType", "*partyId", "payeePartyIds", "primaryIdentifier",
	"secondaryIdentifier", "idValue", "identityId", "*msisdn", "*phoneNumber", "*email", "*emailAddress", "*iban", "*accountNumber", "account",
	"accountId", "externalAccountId", "holder", "*firstName", "*middleName", "*lastName", "*fullName", "displayName", "complexName",
	"dateOfBirth", "personalInfo", "kycInformation", "nationalId", "passport", "address", "latitude", "longitude", "ilpPacket",
	"payerName", "payeeName", "payerAccount", "payeeAccount", "iso20022", "accountAttributes", "accountBalance",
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

// Options configure a masker.
type Options struct {
	// Fields are hidden in addition to the package's [Fields]. The entry "clear:NAME" makes a field readable instead.
	Fields []string
	// Patterns are some of the package's [Patterns]. nil means all of them, and an empty list none.
	Patterns []string
	// Key makes the pseudonyms: who does not have it cannot find out a value by trying.
	Key []byte
}

const clearPrefix = "clear:"

// impliedEntries are what earlier releases needed in Options.Fields to get what now always holds.
var impliedEntries = []string{"usual", "unlisted"}

// Masker hides what its options say. It is safe for use by many goroutines.
type Masker struct {
	fields     map[string]treatment // by folded name
	endings    []ending
	typed      bool // values of variables are JSON, not texts of JSON
	forViewers bool // payer, payee and errorInformation are hidden where they are strings, and so is prose in a code
	showsAll   bool // unlisted variables are readable, as operators need them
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
	o.Fields = slices.Concat(Fields, o.Fields)
	return newMasker(o)
}

// newMasker is New without the package's [Fields].
func newMasker(o Options) (*Masker, error) {
	m := &Masker{fields: map[string]treatment{}, patterns: map[string]bool{}}
	if o.Patterns == nil {
		o.Patterns = Patterns
	}
	for t, names := range readable {
		for _, name := range names {
			m.fields[fold(name)] = t
		}
	}
	for _, name := range o.Fields {
		field, isClear := strings.CutPrefix(name, clearPrefix)
		switch {
		case fold(field) == "":
			return nil, fmt.Errorf("mask.fields has %q, which is not a field name", name)
		case isClear:
			m.treat(field, cleared)
		case !slices.Contains(impliedEntries, name):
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
	if listed && (t == hide || t == keep || t == identifier) {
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
