package isoxml

import (
	"regexp"
	"strings"
)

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

var separators = strings.NewReplacer(" ", "", "-", "", ".", "")

// AreOtherAccounts reports whether two texts have the same form, and name different accounts. The forms are a valid IBAN, and a number
// of one length. Banks also mask, pad and convert an account's number, and such a text proves nothing.
func AreOtherAccounts(a, b string) bool {
	a, b = strings.ToUpper(separators.Replace(a)), strings.ToUpper(separators.Replace(b))
	areIBANs := ValidIBAN(a) && ValidIBAN(b)
	areNumbers := len(a) == len(b) && strings.Trim(a+b, "0123456789") == ""
	return a != b && (areIBANs || areNumbers)
}
