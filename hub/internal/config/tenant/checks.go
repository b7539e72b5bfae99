package tenant

import (
	"fmt"

	"github.com/payhub/payhub/flows/contract/money"
)

// Checks are the bounds of a tenant's flows and callers.
type Checks struct {
	// ExchangeRates bound the rates of the exchanges that flows add.
	ExchangeRates []money.RateBand
	// AccountAttributes are the only ones that a hook may read.
	AccountAttributes []string
	// ReservedSuspense has the suspense accounts, by currency, whose money only an operator may refund.
	ReservedSuspense map[string]string
}

// BandsFrom returns the bands of the exchanges out of a currency.
func (c Checks) BandsFrom(currency string) (bands []money.RateBand) {
	for _, band := range c.ExchangeRates {
		if band.From == currency {
			bands = append(bands, band)
		}
	}
	return bands
}

func (c Checks) check() error {
	seen := map[string]bool{}
	for i, band := range c.ExchangeRates {
		if err := band.Validate(); err != nil {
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
