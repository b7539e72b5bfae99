package money

// FeeBound bounds the fees of a payment: they may reach Percent of its amount, or Flat if that is more.
type FeeBound struct {
	Percent int `json:"percent"`
	// Flat is a decimal in the payment's currency, and may be empty.
	Flat string `json:"flat,omitempty"`
}

// Of returns the most that the fees for an amount may add up to. It rounds up.
func (b FeeBound) Of(amount Amount) Amount {
	percent := int64(b.Percent)
	amount.Minor = amount.Minor/100*percent + (amount.Minor%100*percent+99)/100 // This order cannot overflow.
	if flat, err := Parse(b.Flat, string(amount.Currency)); err == nil {
		amount.Minor = max(amount.Minor, flat.Minor)
	}
	return amount
}
