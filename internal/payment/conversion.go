package payment

import (
	"cmp"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Conversion makes the rail of a payout buy its amount with the payer's currency. The first lookup finds the cost, which replaces the
// amount of both legs. From then on the payment is an ordinary payout of that cost, and the payee's leg never changes again.
type Conversion struct {
	From money.Currency `json:"payerCurrency"`
	// MaxFeePercent of the cost bounds the fees, if that is more than [Settings.MaxFees].
	MaxFeePercent int `json:"maxFeePercent,omitempty"`
}

// Converts reports whether the payment has a [Conversion].
func (t Terms) Converts() bool { return t.Conversion.From != "" }

// PayerCurrency is the currency of the payer's fees and limits.
func (t Terms) PayerCurrency() string { return cmp.Or(string(t.Conversion.From), t.Amount.Currency) }

// Unpriced reports whether the cost of a conversion is not known yet.
func Unpriced(p *Payment) bool {
	return p.Terms.Converts() && p.Leg(PayeeLeg).Amount.Currency != p.Terms.Conversion.From
}

// Principal is what the payer pays before fees: the amount, or the cost of its conversion once that is known.
func Principal(p *Payment) contract.Amount {
	if payee := p.Leg(PayeeLeg); payee != nil && p.Terms.Converts() {
		return Wire(payee.Amount)
	}
	return p.Terms.Amount
}

// Target is the amount that a conversion buys, and zero for any other payment.
func Target(t Terms) (target money.Amount) {
	if t.Converts() {
		target, _ = money.Parse(t.Amount.Value, t.Amount.Currency) // the start has validated it
	}
	return target
}

// applyCost prices the two legs of a conversion, which are then looked up again.
func applyCost(p *Payment, cost money.Amount) *Rejection {
	if !Unpriced(p) {
		return nil
	}
	if cost.Currency != p.Terms.Conversion.From || !cost.IsPositive() {
		reason := "the rail has quoted no cost in " + p.Terms.PayerCurrency()
		return &Rejection{Code: contract.CodeCurrencyMismatch, Reason: reason, Step: contract.VarQuote}
	}
	for _, l := range []*Leg{p.Leg(PayerLeg), p.Leg(PayeeLeg)} {
		l.Amount, l.Checked = cost, false
	}
	p.Draft.Version++
	return nil
}

// maxFees returns the bound of the fees; the zero value if there is none.
func maxFees(p *Payment) money.Amount {
	bound := p.Terms.MaxFees
	share := money.FeeBound{Percent: p.Terms.Conversion.MaxFeePercent}.Of(p.Leg(PayeeLeg).Amount)
	bound.Minor = max(bound.Minor, share.Minor)
	return bound
}
