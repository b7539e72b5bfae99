package money

import (
	"errors"
	"math/big"
	"regexp"
)

// RateBand bounds an exchange rate. Min and Max are decimals: the units of To that one unit of From buys.
type RateBand struct {
	From string `json:"from"`
	To   string `json:"to"`
	Min  string `json:"min"`
	Max  string `json:"max"`
}

var rateSyntax = regexp.MustCompile(`^\d{1,18}(\.\d{1,18})?$`)

// Validate returns an error if a currency is unknown, or if no rate is in the band.
func (b RateBand) Validate() error {
	for _, currency := range []string{b.From, b.To} {
		if _, err := ParseCurrency(currency); err != nil {
			return err
		}
	}
	if !rateSyntax.MatchString(b.Min) || !rateSyntax.MatchString(b.Max) {
		return errors.New(`min and max must be decimals, such as "129.5"`)
	}
	if ratOf(b.Min).Cmp(ratOf(b.Max)) > 0 {
		return errors.New("min is above max")
	}
	return nil
}

// Allows reports whether some rate of a valid band gives the amount that is bought, rounded up or down.
func (b RateBand) Allows(sold, bought Amount) bool {
	at := func(rate string) *big.Rat { return new(big.Rat).Mul(ratOf(sold.Decimal()), ratOf(rate)) }
	got, unit := ratOf(bought.Decimal()), ratOf(Amount{Minor: 1, Currency: bought.Currency}.Decimal())
	enough := new(big.Rat).Add(got, unit).Cmp(at(b.Min)) > 0
	return enough && new(big.Rat).Sub(got, unit).Cmp(at(b.Max)) < 0
}

// ratOf returns zero for an invalid decimal.
func ratOf(decimal string) *big.Rat {
	if r, valid := new(big.Rat).SetString(decimal); valid {
		return r
	}
	return new(big.Rat)
}
