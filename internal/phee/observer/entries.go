package observer

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
)

// The names of the entries that the hub appends.
const (
	// EntryRefund reserves a part of the payment for a [Refund].
	EntryRefund = "refund"
	// EntryDecision, followed by the id of the action, is a [contract.OperatorDecision] about a payment whose flow has ended.
	EntryDecision = "decision "
	// EntryStalled comes with the incident of a payment that makes no progress.
	EntryStalled = "stalled"
	// EntryReference, followed by its kind, is a [ProviderReference].
	EntryReference = "reference "
	// EntryStatus is a [LateStatus].
	EntryStatus = "status"
	// EntryPin keeps the engine from expiring a payment that is not final.
	EntryPin = record.JournalPin
	// EntryUnpin has the final [contract.Status] of a pinned payment, and starts its retention again.
	EntryUnpin = record.JournalUnpin
)

// OtherAmount is the kind of reference that has the amount which a provider reports, if that is not the payment's.
const OtherAmount = "otherAmount"

// Appender appends to journals; *sdk.Client is one.
type Appender interface {
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// Refund is a refund that was admitted for a payment. The status of its transfer says whether it was paid.
type Refund struct {
	TransactionID string          `json:"transactionId"`
	TransferID    string          `json:"transferId"`
	Tenant        string          `json:"tenantId"`
	Amount        contract.Amount `json:"amount"`
}

// ProviderReference is a provider's own name for a payment, such as a receipt number. It may arrive after the flow's end.
type ProviderReference struct {
	Value string `json:"value"`
}

// ChargedQuote is the variable quote if a fee or commission makes the scheme transfer another amount than the payment's.
type ChargedQuote struct {
	contract.QuoteResult
	TransferAmount contract.Amount `json:"transferAmount"`
}

// LateStatus is a change of a payment's state after its flow has ended. It repeats the terms, so that an exporter needs no memory of
// ended payments.
type LateStatus struct {
	Terms  Terms           `json:"terms"`
	State  contract.State  `json:"state"`
	Code   contract.Code   `json:"code,omitempty"`
	Reason string          `json:"reason,omitempty"`
	Charge contract.Amount `json:"charge,omitzero"`
}

func (p *Payment) applyClient(e sdk.JournalEntry) {
	switch {
	case Opens(e):
		decode(e.Variables, &p.Terms)
		if d := p.Terms.Declared; d != nil && d.Paybill {
			p.beginFlagged(paybill)
			p.Awaited = paybill.Type
		}
	case isImport(e) && (e.Sequence == 1 || p.Terms.Imported != nil):
		replace(e.Variables, &p.Terms)
		p.Decision, p.Resolved = contract.OperatorDecision{}, contract.Status{}
	case strings.HasPrefix(e.Name, EntryDecision):
		replace(e.Variables, &p.Decision)
		p.Resolved = contract.Status{}
	case strings.HasPrefix(e.Name, EntryReference):
		var r ProviderReference
		decode(e.Variables, &r)
		p.noteReference(strings.TrimPrefix(e.Name, EntryReference), r.Value)
		p.Disputed = p.Disputed || e.Name == EntryReference+OtherAmount
	case e.Name == EntryStatus:
		var status LateStatus
		decode(e.Variables, &status)
		p.Recorded, p.LateCharge = status.State, status.Charge
	case e.Name == EntryPin:
		p.Pinned, p.Resolved = true, contract.Status{}
	case e.Name == EntryUnpin:
		p.Pinned = false
		replace(e.Variables, &p.Resolved)
	case e.Name == EntryRefund:
		var r Refund
		decode(e.Variables, &r)
		if !slices.ContainsFunc(p.Refunds, func(other Refund) bool { return other.TransactionID == r.TransactionID }) {
			p.Refunds = append(p.Refunds, r)
		}
	}
}

func (p *Payment) noteReference(kind, value string) {
	if p.References == nil {
		p.References = map[string]string{}
	}
	p.References[kind] = value
}
