package rail

import "github.com/payhub/payhub/flows/contract"

// Previewer is a Rail that can show an approver what it would send.
type Previewer interface {
	// Preview does no I/O. The payout has no reference yet.
	Preview(payout Operation) Preview
}

// Preview is a payout as its provider would get it. It stops no payment.
type Preview struct {
	// Name, Description and Address are in the provider's character set, and within its lengths.
	Name, Description string
	Address           contract.Address
	// LacksAddress is true if the provider needs the payee's address, and the payout has none.
	LacksAddress bool
	// Warnings are further reasons for which the provider may reject the payout. They have no personal data.
	Warnings []string
}
