package payment

import "github.com/payhub/payhub/flows/contract"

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
