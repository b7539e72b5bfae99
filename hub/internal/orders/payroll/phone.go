package payroll

import (
	"errors"
	"strings"

	"github.com/nyaruka/phonenumbers"
)

// IsCountry reports whether a code of ISO 3166-1, such as KE, has a numbering plan.
func IsCountry(code string) bool { return phonenumbers.GetCountryCodeForRegion(code) != 0 }

var errAmbiguousPhone = errors.New("is a phone number both in the tenant's country and abroad: write it with + and its country code")

// InternationalPhone adds the calling code to the digits of a national phone number: in KE, 0712000112 is 254712000112. So is
// 712000112, because spreadsheets drop the zero. Any other number is returned as it is.
func InternationalPhone(country, digits string) (string, error) {
	if country == "" || strings.HasPrefix(digits, "+") {
		return digits, nil
	}
	number, err := phonenumbers.Parse(digits, country)
	if err != nil {
		return digits, nil // The row's validation or its rail rejects it.
	}
	international := strings.TrimPrefix(phonenumbers.Format(number, phonenumbers.E164), "+")
	if international == digits || !phonenumbers.IsValidNumber(number) {
		return digits, nil
	}
	if abroad, err := phonenumbers.Parse("+"+digits, country); err == nil && phonenumbers.IsValidNumber(abroad) {
		return digits, errAmbiguousPhone
	}
	return international, nil
}
