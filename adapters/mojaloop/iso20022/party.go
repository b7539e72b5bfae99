package iso20022

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

const (
	institutionID = ".FinInstnId.Othr.Id"
	subID         = ".FinInstnId.ClrSysMmbId.MmbId"

	maxISOName    = 140
	maxFSPIOPName = 128
)

var (
	organisationTypes = []string{"BUSINESS", "ALIAS", "DEVICE"}
	// nameParts are joined by semicolons in Nm, in this order.
	nameParts = []string{
		".personalInfo.complexName.firstName", ".personalInfo.complexName.middleName", ".personalInfo.complexName.lastName", ".name",
	}
)

// party converts an FSPIOP party, which ISO 20022 divides into the party itself, its agent and its account.
func party(fspiopPath, isoParty, isoAgent, isoAccount string) part {
	return all(
		partyID(fspiopPath+".partyIdInfo", isoParty+".Id"),
		field(fspiopPath+".partyIdInfo.partySubIdOrType", isoAgent+subID),
		field(fspiopPath+".partyIdInfo.fspId", isoAgent+institutionID),
		partyName(fspiopPath, isoParty+".Nm"),
		accountCurrency(fspiopPath+".supportedCurrencies", isoAccount+".Ccy"),
	)
}

func partyID(fspiopPath, isoPath string) part {
	const idType, id = ".Othr.SchmeNm.Prtry", ".Othr.Id"
	organisation, person := isoPath+".OrgId", isoPath+".PrvtId"
	return part{
		encode: func(c *conversion) {
			kind, path := c.fspiop.takeText(fspiopPath+".partyIdType"), person
			if slices.Contains(organisationTypes, kind) {
				path = organisation
			}
			c.iso.set(path+idType, kind)
			c.iso.set(path+id, c.fspiop.take(fspiopPath+".partyIdentifier"))
		},
		// Mojaloop's library writes an organisation's type under OrgId and its identifier under PrvtId, so each is looked up in both.
		decode: func(c *conversion) {
			for name, suffix := range map[string]string{".partyIdType": idType, ".partyIdentifier": id} {
				c.fspiop.set(fspiopPath+name, cmp.Or(c.iso.text(organisation+suffix), c.iso.text(person+suffix)))
			}
		},
	}
}

func partyName(fspiopPath, isoPath string) part {
	return part{
		encode: func(c *conversion) {
			names := make([]string, len(nameParts))
			for i, path := range nameParts {
				names[i] = c.fspiop.text(fspiopPath + path)
			}
			first := 0
			if utf8.RuneCountInString(strings.Join(names, ";")) > maxISOName { // the display name alone always fits
				first = len(names) - 1
				clear(names[:first])
			}
			for _, path := range nameParts[first:] {
				c.fspiop.take(fspiopPath + path)
			}
			if strings.Join(names, "") != "" {
				c.iso.set(isoPath, strings.Join(names, ";"))
			}
		},
		decode: func(c *conversion) {
			for i, name := range splitName(c.iso.text(isoPath)) {
				c.fspiop.set(fspiopPath+nameParts[i], name)
			}
		},
	}
}

// splitName returns the values of nameParts. A name without semicolons, or with parts that FSPIOP does not allow, is a display name.
func splitName(joined string) []string {
	const display = 3
	names := make([]string, len(nameParts))
	valid := strings.Contains(joined, ";")
	for i, name := range strings.SplitN(joined, ";", len(nameParts)) {
		names[i] = strings.TrimSpace(name)
		if i != display && names[i] != "" && !fspiop.IsName(names[i]) {
			valid = false
		}
	}
	if !valid {
		whole := strings.Join(strings.Fields(strings.Join(names[:display], " ")), " ")
		names = []string{"", "", "", cmp.Or(names[display], whole)}
	}
	names[display] = fspiop.Shorten(names[display], maxFSPIOPName)
	return names
}

// accountCurrency converts the first supported currency, because an ISO 20022 account has one.
func accountCurrency(fspiopPath, isoPath string) part {
	return part{
		encode: func(c *conversion) {
			currencies, _ := c.fspiop.get(fspiopPath).([]any)
			if len(currencies) > 0 {
				c.iso.set(isoPath, currencies[0])
			}
			if len(currencies) <= 1 {
				c.fspiop.take(fspiopPath)
			}
		},
		decode: func(c *conversion) {
			if currency := c.iso.get(isoPath); currency != nil {
				c.fspiop.set(fspiopPath, []any{currency})
			}
		},
	}
}

// report is the frame of acmt.024. verified distinguishes a party from an error.
func report(verified bool) part {
	return part{
		encode: func(c *conversion) {
			c.iso.set("Assgnmt.Assgnr.Agt"+institutionID, c.Source)
			c.iso.set("Assgnmt.Assgne.Agt"+institutionID, c.Destination)
			c.iso.set("Rpt.Vrfctn", verified)
		},
		decode: func(c *conversion) {
			if verified && c.iso.get("Rpt.Vrfctn") == false {
				c.fail(fspiop.CodeValidation, "Rpt.Vrfctn is false, and the path is not that of an error")
			}
		},
	}
}

const foundParty = "Rpt.UpdtdPtyAndAcctId"

var partiesPut = all(
	report(true),
	required(foundParty+".Pty.Id"),
	party("party", foundParty+".Pty", foundParty+".Agt", foundParty+".Acct"),
)

var partiesError = all(report(false), reason("Rpt.Rsn", "Cd", ""))
