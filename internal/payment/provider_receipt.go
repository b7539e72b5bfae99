package payment

import (
	"cmp"
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// ProviderReceiptOf returns the rail on which a payment's money has arrived, with the provider's receipt if there is one. It returns
// the zero value until the money has arrived, and for a payer at an account system.
func ProviderReceiptOf(p *Payment) contract.ProviderReceipt {
	o := p.Collection()
	if !o.done() {
		return p.Terms.AssignedReceipt
	}
	receipt := contract.ProviderReceipt{Rail: p.PlaceOf(o).Rail}
	switch {
	case p.Terms.ReturnOf != "": // The hub may have made up the name of a return.
	case p.Terms.Received == "" && !p.Terms.Ruleset().Claims: // Those journals do not tell a prompt's id from a receipt.
	case o.ProviderReference != o.RequestID:
		receipt.Number = o.ProviderReference
	}
	return receipt
}

// PaidAt returns the provider's time of the money that has arrived on a rail, or else the time at which the hub learned of it. It is
// zero until the money has arrived, and for a payer at an account system.
func PaidAt(p *Payment) time.Time {
	o := p.Collection()
	if !o.done() {
		return time.Time{}
	}
	at := time.UnixMilli(cmp.Or(p.Terms.PaidAt, o.Since)).UTC()
	if p.Terms.Evidence.Row && p.Terms.PaidAt != 0 {
		return at.Add(11 * time.Hour) // A row has only a date. 11:00 UTC is on that date in the zones from -11 to +12.
	}
	return at
}
