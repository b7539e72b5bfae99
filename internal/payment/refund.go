package payment

import (
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// EntryRefund is the name of the entry that reserves a part of a payment for a [Refund].
const EntryRefund = "refund"

// Refund is a refund that was admitted for a payment. Its own status says whether it was paid.
type Refund struct {
	TransactionID string          `json:"transactionId"`
	Tenant        string          `json:"tenantId"`
	Amount        contract.Amount `json:"amount"`
}

func (p *Payment) applyRefund(e sdk.JournalEntry) {
	if e.Name != EntryRefund {
		return
	}
	var r Refund
	decode(e.Variables, &r)
	if !slices.Contains(p.Refunds, r) {
		p.Refunds = append(p.Refunds, r)
	}
}
