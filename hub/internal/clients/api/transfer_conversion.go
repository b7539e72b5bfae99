package api

import (
	"math/big"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// conversionOf returns nil until a payment can take the consent to its conversion, because callers consent as soon as they
// see it. The numbers have no trailing zeros, like those of FSPIOP.
func conversionOf(p *payment.Payment) *Exchange {
	if !p.Terms.Converts() || p.Draft.AskedAt == 0 {
		return nil
	}
	source, target := p.Leg(payment.PayeeLeg).Amount, payment.Target(p.Terms)
	sold, _ := new(big.Rat).SetString(source.Decimal())
	bought, _ := new(big.Rat).SetString(target.Decimal())
	plain := func(n *big.Rat) string { return strings.TrimSuffix(strings.TrimRight(n.FloatString(8), "0"), ".") }
	return &Exchange{
		Source:     contract.Amount{Value: plain(sold), Currency: string(source.Currency)},
		Target:     contract.Amount{Value: plain(bought), Currency: string(target.Currency)},
		Rate:       plain(new(big.Rat).Quo(bought, sold)),
		Expiration: time.UnixMilli(payment.ConfirmBy(p)).UTC().Format("2006-01-02T15:04:05.000Z"),
		Agreed:     p.Draft.Confirmed || len(p.Operations) > 0, // a restore may have lost the consent
	}
}
