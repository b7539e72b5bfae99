package isoxml

import "regexp"

// IBANPattern is the form of an IBAN without spaces.
const IBANPattern = `[A-Z]{2}[0-9]{2}[A-Z0-9]{11,30}`

var ibanForm = regexp.MustCompile("^" + IBANPattern + "$")

// ValidIBAN applies the check of ISO 13616: with the first four characters moved to the end and letters as 10 to 35, the
// number leaves 1 when divided by 97.
func ValidIBAN(iban string) bool {
	if !ibanForm.MatchString(iban) {
		return false
	}
	rest := 0
	for _, c := range iban[4:] + iban[:4] {
		if c >= 'A' {
			rest = (rest*100 + int(c-'A') + 10) % 97
		} else {
			rest = (rest*10 + int(c-'0')) % 97
		}
	}
	return rest == 1
}
