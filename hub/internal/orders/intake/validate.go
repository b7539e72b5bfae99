package intake

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/partyid"
	"github.com/payhub/payhub/internal/platform/postal"
)

// PartyTypes are the types of identifiers.
var PartyTypes = []string{"MSISDN", "EMAIL", "PERSONAL_ID", "BUSINESS", "DEVICE", "ACCOUNT_ID", "IBAN", "ALIAS"}

// GSMAPartyTypes maps the GSMA's kinds of identifiers to the types of parties.
var GSMAPartyTypes = map[string]string{
	"msisdn": "MSISDN", "accountid": "ACCOUNT_ID", "walletid": "ACCOUNT_ID", "bankaccountno": "ACCOUNT_ID", "iban": "IBAN",
	"emailaddress": "EMAIL", "organisationid": "BUSINESS", "identityalias": "ALIAS", "username": "ALIAS", "consumerno": "ALIAS",
}

// MSISDN matches a phone number.
var MSISDN = regexp.MustCompile(`^\+?[0-9]{5,15}$`)

// maxID bounds an identifier, in bytes.
const maxID = 128

// The limits of ISO 20022, in bytes. A name may have 140 characters of any script.
const (
	MaxBankCode = 35
	MaxName     = 4 * 140
)

// MaxOTP bounds a one-time password, in bytes.
const MaxOTP = 32

// Printable reports whether a text has no control characters and at most n bytes.
func Printable(text string, n int) bool {
	return len(text) <= n && !strings.ContainsFunc(text, func(c rune) bool { return c < ' ' || c == 0x7f || c == '\uFFFD' })
}

// OneLine replaces each run of spaces and control characters with one space.
func OneLine(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(c rune) bool { return c <= ' ' || c == 0x7f }), " ")
}

// SameParty reports whether two identifiers of one institution name the same party.
func SameParty(a, b contract.Party) bool {
	a, b = partyid.Canonical(a), partyid.Canonical(b)
	return a.Type == b.Type && a.ID == b.ID && a.SubID == b.SubID
}

// CheckText validates an optional text of at most n bytes.
func CheckText(field Field, value string, n int) (v Violations) {
	if !Printable(value, n) {
		v.Add(Malformed, field, "must be printable text of at most %d bytes", n)
	}
	return v
}

// CheckSegment validates an identifier that becomes a segment of a URL's path. Escaping protects everything but . and .., which
// servers and proxies resolve even when they are escaped (RFC 3986 §6.2.2).
func CheckSegment(field Field, id string) (v Violations) {
	if id == "." || id == ".." {
		v.Add(Malformed, field, "must not be . or ..")
	}
	return append(v, CheckText(field, id, maxID)...)
}

// CheckIdentifier validates the type and the id of a party.
func CheckIdentifier(typeField Field, kind string, idField Field, id string) (v Violations) {
	switch {
	case kind == "":
		v.Add(Missing, typeField, "is missing")
	case !slices.Contains(PartyTypes, kind):
		v.Add(Malformed, typeField, "must be one of %s", strings.Join(PartyTypes, ", "))
	}
	switch {
	case strings.TrimSpace(id) == "":
		v.Add(Missing, idField, "is missing")
	case kind == "MSISDN" && !MSISDN.MatchString(id):
		v.Add(Malformed, idField, "must be a phone number: 5 to 15 digits, with or without a leading +")
	default:
		v = append(v, CheckSegment(idField, id)...)
	}
	return v
}

func checkAddress(field Field, address contract.Address) (v Violations) {
	for _, invalid := range postal.Check(address) {
		v.Add(Malformed, field, "is not valid: its %s %s", invalid.Part.Name, invalid.Problem)
	}
	return v
}

// CheckMoney validates that an amount is present, well formed and above zero.
func CheckMoney(amount, currency Field, a contract.Amount) (v Violations) {
	if a.Value == "" {
		v.Add(Missing, amount, "is missing: a decimal string such as \"10.50\"")
	}
	if a.Currency == "" {
		v.Add(Missing, currency, "is missing: three letters of ISO 4217")
	}
	_, err := money.Parse(a.Value, a.Currency)
	wrong, isWrong := errors.AsType[*money.Error](err)
	if len(v) > 0 || !isWrong {
		return v
	}
	switch wrong.Kind {
	case money.NotPositive:
		v.Add(NotPositive, amount, "must be above zero")
	case money.TooPrecise:
		v.Add(Malformed, amount, "has more decimal places than %s has", a.Currency)
	case money.TooLarge:
		v.Add(Malformed, amount, "is too large")
	case money.UnknownCurrency:
		v.Add(Malformed, currency, "is not a currency of ISO 4217 (three capital letters)")
	default:
		v.Add(Malformed, amount, "must be a decimal number such as 10.50, without sign, exponent or leading zeros")
	}
	return v
}
