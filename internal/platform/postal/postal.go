// Package postal has the rules of a structured address, which are those of ISO 20022.
package postal

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/language"

	"github.com/payhub/payhub/flows/contract"
)

// Part is a field of an address.
type Part struct {
	// Name is that in JSON and in settings.
	Name string
	// Limit is in characters.
	Limit    int
	Required bool
	Of       func(*contract.Address) *string
}

// Parts lists all fields.
var Parts = []Part{
	{"street", 70, false, func(a *contract.Address) *string { return &a.Street }},
	{"building", 16, false, func(a *contract.Address) *string { return &a.Building }},
	{"postCode", 16, false, func(a *contract.Address) *string { return &a.PostCode }},
	{"town", 35, true, func(a *contract.Address) *string { return &a.Town }},
	{"region", 35, false, func(a *contract.Address) *string { return &a.Region }},
	{country, 2, true, func(a *contract.Address) *string { return &a.Country }},
}

const country = "country"

// Violation is a validation error. Problem continues a sentence that begins with the part's name, and has no personal data.
type Violation struct {
	Part    Part
	Problem string
}

// Check validates an address. The zero value is valid.
func Check(a contract.Address) (all []Violation) {
	if a == (contract.Address{}) {
		return nil
	}
	for _, part := range Parts {
		if problem := part.check(*part.Of(&a)); problem != "" {
			all = append(all, Violation{part, problem})
		}
	}
	return all
}

func (p Part) check(value string) (problem string) {
	switch {
	case p.Required && strings.TrimSpace(value) == "":
		return "is missing: an address needs a town and a country"
	case p.Name == country && !isCountry(value):
		return "must be a country's code of two capitals, such as CH or GB"
	case utf8.RuneCountInString(value) > p.Limit, strings.ContainsFunc(value, unicode.IsControl):
		return fmt.Sprintf("must be one line of at most %d characters", p.Limit)
	}
	return ""
}

// isCountry rejects the aliases that package language accepts, such as UK and 756.
func isCountry(code string) bool {
	region, err := language.ParseRegion(code)
	return err == nil && region.IsCountry() && region.Canonicalize().String() == code
}
