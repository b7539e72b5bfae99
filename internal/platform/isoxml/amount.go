package isoxml

import (
	"fmt"
	"strings"

	"github.com/payhub/payhub/flows/contract/money"
)

// Amount is an unsigned amount with its currency.
type Amount struct {
	Value    string `xml:",chardata"`
	Currency string `xml:"Ccy,attr"`
}

// Parse reads the amount.
func (a Amount) Parse() (money.Amount, error) { return ParseDecimal(a.Value, a.Currency) }

// Signed applies a credit or debit indicator.
func (a Amount) Signed(indicator string) (money.Amount, error) {
	amount, err := a.Parse()
	switch strings.TrimSpace(indicator) {
	case "CRDT":
		return amount, err
	case "DBIT":
		return amount.Neg(), err
	}
	return amount, fmt.Errorf("CdtDbtInd is %.20q, and must be CRDT or DBIT", indicator)
}

// ParseDecimal reads an unsigned amount of a bank format, which may have leading zeros, padding and a bare decimal point.
func ParseDecimal(text, currency string) (money.Amount, error) {
	whole, fraction, _ := strings.Cut(strings.TrimSpace(text), ".")
	if whole+fraction == "" || strings.Trim(whole+fraction, "0123456789") != "" {
		return money.Amount{}, fmt.Errorf("the amount %.40q is not a number", text)
	}
	whole = strings.TrimLeft(whole, "0")
	if whole == "" {
		whole = "0"
	}
	return money.ParseSigned(strings.TrimSuffix(whole+"."+strings.TrimRight(fraction, "0"), "."), strings.TrimSpace(currency))
}
