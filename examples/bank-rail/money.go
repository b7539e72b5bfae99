package main

import (
	"fmt"
	"math/big"
	"slices"
)

// currencies are those that the bank takes. Each has two decimals.
var currencies = []string{"GHS", "KES", "NGN", "USD", "ZAR"}

// money is an amount as payhub writes it. The bank counts in minor units.
type money struct {
	Amount   string `json:"amount"`
	Currency string `json:"currency"`
}

func fromMinor(units int64, currency string) money {
	return money{Amount: big.NewRat(units, 100).FloatString(2), Currency: currency}
}

func (m money) minor() (int64, error) {
	if !slices.Contains(currencies, m.Currency) {
		return 0, fmt.Errorf("the bank does not take the currency %q", m.Currency)
	}
	units, ok := new(big.Rat).SetString(m.Amount + "e2")
	if !ok || !units.IsInt() || !units.Num().IsInt64() {
		return 0, fmt.Errorf("the amount %q is not a whole number of minor units", m.Amount)
	}
	return units.Num().Int64(), nil
}
