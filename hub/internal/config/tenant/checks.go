package tenant

import (
	"fmt"

	"github.com/payhub/payhub/flows/contract/money"
)

// Checks are a tenant's guards against mistakes in flows and hooks.
type Checks struct {
	// ExchangeRates bound the rates of the exchanges that flows add. Any other exchange is rejected.
	ExchangeRates []RateBand `koanf:"exchangeRates"`
}

// RateBand bounds the rate between two currencies.
type RateBand struct {
	// From is the payer's currency.
	From string `koanf:"from" identity:"true"`
	// To is the payee's currency.
	To string `koanf:"to" identity:"true"`
	// Min is the least that one unit of the payer's currency buys, e.g. "120".
	Min string `koanf:"min"`
	// Max is the most that it buys, e.g. "140".
	Max string `koanf:"max"`
}

// BandsFrom returns the bands of the exchanges out of a currency.
func (c Checks) BandsFrom(currency string) (bands []money.RateBand) {
	for _, band := range c.ExchangeRates {
		if band.From == currency {
			bands = append(bands, money.RateBand(band))
		}
	}
	return bands
}

func (c Checks) check() error {
	seen := map[string]bool{}
	for i, band := range c.ExchangeRates {
		if err := money.RateBand(band).Validate(); err != nil {
			return fmt.Errorf("checks.exchangeRates: entry %d: %w", i+1, err)
		}
		pair := band.From + " to " + band.To
		if seen[pair] {
			return fmt.Errorf("checks.exchangeRates has %s twice", pair)
		}
		seen[pair] = true
	}
	return nil
}
