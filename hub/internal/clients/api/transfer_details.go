package api

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
)

// TransferDetails are the terms of a payment, its fees and its refunds.
type TransferDetails struct {
	Amount contract.Amount `json:"amount,omitzero"`
	Payer  PartyRef        `json:"payer,omitzero"`
	Payee  PartyRef        `json:"payee,omitzero"`
	Fees   []Fee           `json:"fees,omitempty"`
	// Legs are its debits and credits.
	Legs []Leg `json:"legs,omitempty"`
	// References are a provider's own names for the payment, such as mpesaReceiptNumber.
	References map[string]string `json:"references,omitempty"`
	// Refunds are those that passed their check, oldest first.
	Refunds []RefundState `json:"refunds,omitempty"`
	// Returns are what a rail has undone of the payment, oldest first. ReturnOf is set in the payment that books one.
	Returns  []Return `json:"returns,omitempty"`
	ReturnOf string   `json:"returnOf,omitempty"`
	// NextAction is there while a collection waits for its payer.
	NextAction PayerAction `json:"nextAction,omitzero"`
	// RailCharge is what the rail has quoted to the tenant.
	RailCharge contract.Amount `json:"railCharge,omitzero"`
}

// Return is a rail's undoing of a payment, in whole or in part.
type Return struct {
	// ID is the provider's. TransactionID is the payment that books the return, or the refund that it is.
	ID            string          `json:"returnId,omitempty"`
	TransactionID string          `json:"transactionId,omitempty"`
	Amount        contract.Amount `json:"amount,omitzero"`
	State         string          `json:"state"` // reported, booked, matched or open
	Reason        string          `json:"reason,omitempty"`
}

// Fee is what an institution has quoted to the payee or charged to the payer.
type Fee struct {
	Bearer string          `json:"bearer"` // PAYEE or PAYER
	Amount contract.Amount `json:"amount"`
}

// Leg is one debit or credit of a payment. It names no account, because that may be another tenant's.
type Leg struct {
	ID     string          `json:"id"`
	Side   string          `json:"side"` // debit or credit
	Role   string          `json:"role"` // payer, payee, fee, split, exchange, suspense, charge, receivable, write-off, position or by-hand
	Amount contract.Amount `json:"amount"`
	Tenant string          `json:"tenant"`
	Rail   string          `json:"rail,omitempty"`
	State  string          `json:"state"` // idle, open, held or done
	// ProviderReference is the place's own name for the leg's operation.
	ProviderReference string `json:"providerReference,omitempty"`
}

// RefundState is one refund of a payment.
type RefundState struct {
	TransactionID string          `json:"transactionId"`
	Amount        contract.Amount `json:"amount"`
	State         string          `json:"transferState"`
}

func detailsOf(s intake.Statement) *TransferDetails {
	p := s.Payment
	d := &TransferDetails{
		Amount: p.Terms.Amount, Payer: PartyRef{p.Terms.Payer}, Payee: PartyRef{p.Terms.Payee}, References: p.ProviderReferences(),
	}
	for _, l := range s.Lines {
		d.Legs = append(d.Legs, Leg{
			ID: l.ID, Side: string(l.Side), Role: string(l.Role), Amount: l.Amount, Tenant: l.Tenant, Rail: l.Rail,
			State: string(l.State), ProviderReference: l.ProviderReference,
		})
	}
	d.ReturnOf, d.NextAction = p.Terms.ReturnOf, PayerAction(payment.NextAction(p))
	if charge := payment.RailCharge(p); charge.Currency != "" {
		d.RailCharge = payment.Wire(charge)
	}
	for _, r := range payment.ReturnLines(p) {
		shown := Return{ID: r.ID, TransactionID: r.TransactionID, Amount: r.Amount, State: string(r.State), Reason: r.Reason}
		d.Returns = append(d.Returns, shown)
	}
	for _, r := range s.Refunds {
		state, _ := channelState(r.Status)
		d.Refunds = append(d.Refunds, RefundState{r.ID, r.Amount, state})
	}
	for _, fee := range p.Fees() {
		d.Fees = append(d.Fees, Fee{Bearer: fee.Bearer, Amount: fee.Amount})
	}
	return d
}
