package message

import (
	"cmp"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/isoxml"
	"github.com/payhub/payhub/internal/platform/postal"
)

// postalAddress is a [contract.Address] in the order of the schemas.
type postalAddress struct {
	Street   string `xml:"StrtNm,omitempty"`
	Building string `xml:"BldgNb,omitempty"`
	PostCode string `xml:"PstCd,omitempty"`
	Town     string `xml:"TwnNm,omitempty"`
	Region   string `xml:"CtrySubDvsn,omitempty"`
	Country  string `xml:"Ctry,omitempty"`
}

// spelled returns an address in the file's character set. That may make a part longer than its limit.
func (d Debtor) spelled(a contract.Address) contract.Address {
	for _, part := range postal.Parts {
		*part.Of(&a) = d.text(*part.Of(&a), part.Limit)
	}
	return a
}

func (d Debtor) address(a contract.Address) *postalAddress {
	if a == (contract.Address{}) {
		return nil
	}
	return new(postalAddress(d.spelled(a)))
}

func payeeAddress(op rail.Operation) contract.Address {
	if op.Instruction == nil {
		return contract.Address{}
	}
	return op.Instruction.Payee.Address
}

// needsAddresses reports whether a payout needs those of both parties. One that crosses a border does, except within the EEA.
func (d Debtor) needsAddresses(op rail.Operation) bool {
	from, to := d.countryOf(d.Account, d.BankCode), d.countryOf(op.Party, op.BankCode)
	crossesBorder := from != "" && to != "" && from != to
	staysInEEA := isoxml.InEEA(from) && isoxml.InEEA(to)
	return d.RequiresAddresses || crossesBorder && !staysInEEA
}

// countryOf returns the country that an IBAN or a BIC names, or "".
func (d Debtor) countryOf(account contract.Party, bankCode string) string {
	var ofIBAN, ofBIC string
	if account.Type == TypeIBAN && isoxml.ValidIBAN(account.ID) {
		ofIBAN = account.ID[:2]
	}
	if d.ClearingSystem == "" && bicForms[d.Version].MatchString(bankCode) {
		ofBIC = bankCode[4:6]
	}
	return cmp.Or(ofIBAN, ofBIC)
}
