package payroll

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment/partyid"
	"github.com/payhub/payhub/internal/platform/isoxml"
	"github.com/payhub/payhub/internal/platform/postal"
)

// writtenPhone matches a phone number with the spaces, hyphens and brackets that people type. An apostrophe in front
// is how spreadsheets mark text.
var writtenPhone = regexp.MustCompile(`^'?\(?\+?[0-9()\p{Pd}\p{Zs}]+$`)

// parseParty returns the party of a row without the formatting that people add, and validates it.
func parseParty(v *violations, typeField, kind, idField, id string) contract.Party {
	party := contract.Party{Type: partyType(strings.TrimSpace(kind)), ID: id}
	switch {
	case party.Type == "MSISDN" && writtenPhone.MatchString(id):
		party.ID = phoneDigits(id)
	case party.Type == "IBAN" && id != "":
		if party.ID = strings.ToUpper(strings.Join(strings.Fields(id), "")); !isoxml.ValidIBAN(party.ID) {
			v.add(intake.Malformed, idField, "is not an IBAN, or its check digits do not match: look for a typing error")
			return party
		}
	}
	v.checkIdentifier(typeField, party.Type, idField, party.ID)
	return party
}

// parseAddress returns an address without the formatting that people add, and validates it. names has the file's names of its parts.
func parseAddress(v *violations, names, address contract.Address) contract.Address {
	for _, part := range postal.Parts {
		*part.Of(&address) = strings.Join(strings.Fields(*part.Of(&address)), " ")
	}
	address.Country = strings.ToUpper(address.Country)
	for _, invalid := range postal.Check(address) {
		v.add(intake.Malformed, *invalid.Part.Of(&names), "%s", invalid.Problem)
	}
	return address
}

// addressNames returns the names of an address's parts in JSON.
func addressNames(object string) (names contract.Address) {
	for _, part := range postal.Parts {
		*part.Of(&names) = object + "." + part.Name
	}
	return names
}

// phoneDigits returns a phone number without its formatting.
func phoneDigits(written string) string {
	// In +27 (0)71 the zero is dialled only within the country.
	if strings.Contains(written, "+") {
		written = strings.Replace(written, "(0)", "", 1)
	}
	return strings.Map(func(r rune) rune {
		if r == '+' || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, written)
}

// nationalPhone gives a phone number the calling code of the tenant's country, if it lacks one.
func (l *rowList) nationalPhone(v *violations, field, kind, id string) string {
	if l.stored != nil || partyType(strings.TrimSpace(kind)) != "MSISDN" || !writtenPhone.MatchString(id) {
		return id
	}
	number, err := partyid.InternationalPhone(l.owner.Country, phoneDigits(id))
	if err != nil {
		v.add(intake.Malformed, field, "%s", err)
	}
	return number
}
