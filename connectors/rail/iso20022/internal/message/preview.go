package message

import (
	"fmt"
	"strings"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/isoxml"
)

// bankCodeDigits has the number of digits in the codes of some clearing systems, such as the sort codes of GBDSC.
var bankCodeDigits = map[string]int{"GBDSC": 6, "IENCC": 6, "ZANCC": 6, "AUBSB": 6, "ATBLZ": 5, "DEBLZ": 8, "USABA": 9}

// Preview returns what [Debtor.Write] makes of a payout, and why a bank may reject that.
func (d Debtor) Preview(op rail.Operation) rail.Preview {
	address, needsAddresses := payeeAddress(op), d.needsAddresses(op)
	p := rail.Preview{
		Name: d.name(op.Name), Description: d.text(op.Description, maxText), Address: d.spelled(address),
		LacksAddress: needsAddresses && address == contract.Address{},
	}
	if needsAddresses && d.Address == (contract.Address{}) {
		p.Warnings = append(p.Warnings, "the bank needs your own address: set the rail's account.address")
	}
	if country := d.countryOf(op.Party, ""); d.isSEPA() && country != "" && !isoxml.InSEPA(country) {
		p.Warnings = append(p.Warnings, "SEPA does not reach an IBAN of "+country)
	}
	if digits := bankCodeDigits[d.ClearingSystem]; digits > 0 && op.BankCode != "" && !isDigits(op.BankCode, digits) {
		p.Warnings = append(p.Warnings, fmt.Sprintf("a bank code of %s has %d digits and nothing else", d.ClearingSystem, digits))
	}
	if d.losesLetters(op.Name + address.Street + address.Town + address.Region) {
		p.Warnings = append(p.Warnings, "the name or the address has letters that the SEPA character set cannot spell")
	}
	return p
}

func isDigits(text string, count int) bool {
	return len(text) == count && strings.Trim(text, "0123456789") == ""
}
