package public

import (
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// StatementEntry is a leg that has moved money on the viewer's account, with what a statement shows of its payment.
type StatementEntry struct {
	Payment string                  `json:"payment"`
	Kind    payment.InstructionKind `json:"kind"`
	Side    payment.Side            `json:"side"`
	Role    payment.Role            `json:"role"`
	contract.Amount
	Counterparty Party     `json:"counterparty"`
	Description  string    `json:"description,omitempty"`
	Reference    string    `json:"reference,omitempty"`
	CreatedAt    time.Time `json:"createdAt,omitzero"`
	CompletedAt  time.Time `json:"completedAt,omitzero"`
}

// StatementEntries returns those of a payment that was shown to a viewer with one account. Only that account's legs have its id.
func StatementEntries(p Payment) (entries []StatementEntry) {
	for _, l := range p.Legs {
		if l.Account == "" || l.State != payment.LegDone {
			continue
		}
		counterparty := p.From
		if isPayers := l.ID == payment.PayerLeg || l.ID == payment.PayerLeg+"-charge"; isPayers {
			counterparty = p.To
		}
		entries = append(entries, StatementEntry{
			Payment: p.ID, Kind: p.Kind, Side: l.Side, Role: l.Role, Amount: l.Amount, Counterparty: counterparty,
			Description: p.Description, Reference: p.Reference, CreatedAt: p.CreatedAt, CompletedAt: p.CompletedAt,
		})
	}
	return entries
}
