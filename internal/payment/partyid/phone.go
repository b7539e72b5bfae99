package partyid

import (
	"errors"
	"strings"

	"github.com/nyaruka/phonenumbers"

	"github.com/payhub/payhub/flows/contract"
)

// IsCountry reports whether a code of ISO 3166-1, such as KE, has a numbering plan.
func IsCountry(code string) bool { return phonenumbers.GetCountryCodeForRegion(code) != 0 }

var errAmbiguousPhone = errors.New("is a phone number both in the tenant's country and abroad: write it with + and its country code")

// InternationalPhone adds the calling code to the digits of a national phone number: in KE, 0712000112 is 254712000112. So is
// 712000112, because spreadsheets drop the zero. The international prefix 00 is removed in every country. A plus sign before a calling code
// stays, because an account system may store it. Any other number is returned as it is.
func InternationalPhone(country, digits string) (string, error) {
	if strings.HasPrefix(digits, "+0") { // Rails drop the sign, and then read a national number or the prefix 00.
		digits = digits[1:]
	}
	number, err := withCallingCode(country, digits)
	if rest, isPrefixed := strings.CutPrefix(number, "00"); isPrefixed && !strings.HasPrefix(rest, "0") {
		return rest, err
	}
	return number, err
}

// Digits returns the one spelling in which phone numbers are compared. It has neither a plus sign nor the prefix 00.
func Digits(phone string) string {
	number, _ := InternationalPhone("", phone) // Only a country makes a number ambiguous.
	return strings.TrimPrefix(number, "+")
}

// Canonical returns a party whose phone number, if it has one, is spelled as by [Digits].
func Canonical(p contract.Party) contract.Party {
	if p.Type == Phone {
		p.ID = Digits(p.ID)
	}
	return p
}

// LacksCallingCode reports whether a party is a phone number in a national form.
func LacksCallingCode(p contract.Party) bool {
	return p.Type == Phone && strings.HasPrefix(Digits(p.ID), "0")
}

// withCallingCode reads a number as it is dialled in a country, which may have an international prefix of its own, such as 000 in KE.
func withCallingCode(country, digits string) (string, error) {
	if country == "" || strings.HasPrefix(digits, "+") {
		return digits, nil
	}
	number, err := phonenumbers.Parse(digits, country)
	if err != nil {
		return digits, nil // The entrance's validation or the rail rejects it.
	}
	international := strings.TrimPrefix(phonenumbers.Format(number, phonenumbers.E164), "+")
	if international == digits || !phonenumbers.IsValidNumber(number) {
		return digits, nil
	}
	if strings.HasPrefix(digits, "0") { // No calling code begins with a zero.
		return international, nil
	}
	if abroad, err := phonenumbers.Parse("+"+digits, country); err == nil && phonenumbers.IsValidNumber(abroad) {
		return digits, errAmbiguousPhone
	}
	return international, nil
}
