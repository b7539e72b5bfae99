package tenant

import (
	"fmt"

	"github.com/payhub/payhub/flows/contract/money"
)

// Checks guard against mistakes in a tenant's flows and hooks. They are optional, because a correct flow can fail them.
type Checks struct {
	// Strict rejects what is usually a mistake, such as a null input of a leg or an unknown output of a hook.
	Strict bool
	// StrictHooks makes the processes of screening and fees hooks as strict as their decisions. It applies only with Strict.
	StrictHooks bool
	// AuthorizedStarts puts the job hub.transfer.start under the authority of payhub.payment.start.
	AuthorizedStarts bool
	// RecordedConsent has the hub record a payer's consent to a request to pay, and lets no other consent skip that authority.
	RecordedConsent bool
	// ExchangeRates bound the rates of the exchanges that flows add.
	ExchangeRates []money.RateBand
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
