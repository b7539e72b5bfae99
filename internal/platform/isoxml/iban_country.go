package isoxml

import (
	"slices"
	"strings"
)

// ibanCountries lists the countries of the IBAN registry by the length of their IBANs.
var ibanCountries = map[int]string{
	15: "NO", 16: "BE", 18: "DK FI FK FO GL NL SD", 19: "MK SI", 20: "AT BA EE KZ LT LU MN XK", 21: "CH HR LI LV",
	22: "BG BH CR DE GB GE IE ME RS VA", 23: "AE GI IL IQ OM SO TL", 24: "AD CZ ES MD PK RO SA SE SK TN VG", 25: "LY PT ST", 26: "IS TR",
	27: "BI DJ FR GR IT MC MR SM", 28: "AL AZ BY CY DO GT HN HU LB NI PL SV", 29: "BR EG PS QA UA", 30: "JO KW MU YE", 31: "MT SC",
	32: "LC", 33: "RU",
}

var ibanLengths = func() map[string]int {
	lengths := map[string]int{}
	for length, countries := range ibanCountries {
		for country := range strings.FieldsSeq(countries) {
			lengths[country] = length
		}
	}
	return lengths
}()

var (
	eea            = strings.Fields("AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IS IT LI LT LU LV MT NL NO PL PT RO SE SI SK")
	sepaOutsideEEA = strings.Fields("AD AL CH GB GI MC MD ME MK RS SM VA")
)

// IBANLength returns the length of a country's IBANs, or 0 if the registry lacks the country.
func IBANLength(country string) int { return ibanLengths[country] }

// InEEA reports whether a country is in the European Economic Area.
func InEEA(country string) bool { return slices.Contains(eea, country) }

// InSEPA reports whether SEPA reaches the IBANs of a country.
func InSEPA(country string) bool { return InEEA(country) || slices.Contains(sepaOutsideEEA, country) }
