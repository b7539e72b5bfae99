package payment

import "github.com/payhub/payhub/flows/contract"

// A flow without legs moves the money itself. Package translate turns its payment into legs and operations, and adds an [Inferred].
// This file has every result of the model that differs for such a payment, so that callers need no test of their own.

// Inferred is what a flow without legs says about its payment, where that does not follow from legs and operations.
type Inferred struct {
	Status     contract.Status `json:"status"`
	Fees       []Fee           `json:"fees,omitempty"`
	References []Reference     `json:"references,omitempty"`
	// Incoming is true if only the payee's side is at this hub.
	Incoming bool `json:"incoming,omitempty"`
	// Providers are the names that providers have for the payment, by kind.
	Providers map[string]string `json:"providers,omitempty"`
	// PaidByOwnTask is true if a task that the hub does not know has paid the payee. Only the operations store records that.
	PaidByOwnTask bool `json:"paidByOwnTask,omitempty"`
	// Request is set for a request to pay or a refund that has no transfer.
	Request RequestStage `json:"request,omitempty"`
	// Void is true if that request was rejected, so that it starts none.
	Void bool `json:"void,omitempty"`
	// Prompt is set while the payer of a request to pay is to enter a one-time password at the payee's device.
	Prompt *contract.PasswordQuestion `json:"-"`
}

// NewRequest returns a request to pay or a refund that has no transfer. It has neither legs nor operations. prompt may be nil.
func NewRequest(terms Terms, history History, status contract.Status, stage RequestStage, prompt *contract.PasswordQuestion) *Payment {
	return &Payment{Terms: terms, History: history, Inferred: &Inferred{Status: status, Request: stage, Prompt: prompt}}
}

// StageOf returns the stage of a request, and 0 for a payment that moves money itself.
func StageOf(p *Payment) RequestStage {
	if p.Inferred == nil {
		return 0
	}
	return p.Inferred.Request
}

// PromptOf returns the one-time password that a request to pay waits for; nil if there is none.
func PromptOf(p *Payment) *contract.PasswordQuestion {
	if p.Inferred == nil {
		return nil
	}
	return p.Inferred.Prompt
}

// Status is the payment's status by its journal.
func (p *Payment) Status() contract.Status {
	if p.Inferred != nil {
		return p.Inferred.Status
	}
	return p.derivedStatus()
}

// Fees lists the fee that the payee's place has quoted, the charge that the payer's account system took, and the fee legs.
func (p *Payment) Fees() []Fee {
	if p.Inferred != nil {
		return p.Inferred.Fees
	}
	return p.derivedFees()
}

// References lists the payee's quote and the operations that are done, each under the name that its place has for it.
func (p *Payment) References() []Reference {
	if p.Inferred != nil {
		return p.Inferred.References
	}
	return p.derivedReferences()
}

// ProviderReferences are the names that rails have for the payment, by the rail's id.
func (p *Payment) ProviderReferences() map[string]string {
	if p.Inferred != nil {
		return p.Inferred.Providers
	}
	return p.derivedProviderReferences()
}

// KindOf returns the kind that callers see. The terms of a flow without legs name no rail, so its kind follows from the translated legs.
func KindOf(p *Payment) InstructionKind {
	kind := p.Terms.KindOrDefault()
	if p.Inferred == nil || kind != KindTransfer {
		return kind
	}
	switch payer, payee := p.Leg(PayerLeg), p.Leg(PayeeLeg); {
	case p.Inferred.Incoming:
		return KindIncoming
	case payer != nil && payer.OnRail():
		return KindCollection
	case payee != nil && payee.OnRail():
		return KindPayout
	}
	return kind
}

// isIncoming reports whether only the payee's side is at this hub.
func (p *Payment) isIncoming() bool {
	return p.Terms.Tenant == "" && p.Terms.PayerRail != "" || p.Inferred != nil && p.Inferred.Incoming
}

// Admitted returns the operations that the hub has admitted. Only those take a signal, such as a callback or a decision. A translated
// operation merely describes what a flow has done.
func (p *Payment) Admitted() []*Operation {
	if p.Inferred != nil {
		return nil
	}
	return p.Operations
}

// AdmittedOperation finds one of [Payment.Admitted] by its reference; nil if there is none.
func (p *Payment) AdmittedOperation(reference string) *Operation {
	if p.Inferred != nil {
		return nil
	}
	return p.Operation(reference)
}

// CheckAdjustable rejects a payment whose legs do not prove where its money is, so that no correction, assignment or return may draw
// on them. p may be nil.
func (p *Payment) CheckAdjustable() *Rejection {
	if p == nil || p.Inferred != nil {
		return refundRejection(contract.CodeNotReversible, "the payment has run a flow without legs")
	}
	return nil
}

// MayCancel reports whether a caller's cancellation can still stop a payment. A flow without legs ignores it.
func MayCancel(p *Payment) bool { return p.Inferred == nil && isCancellable(p) }

// IsVoid reports whether a payment has moved no money and will move none. A rejection that its place has not confirmed, such as an
// operator's, may still turn into a success. A flow without legs proves nothing.
func IsVoid(p *Payment) bool {
	if p.Inferred != nil {
		return p.Inferred.Void
	}
	return isProvenVoid(p)
}

// IsReplaceable reports whether another attempt may take the place of a payment. It must be void. A flow without legs has no better
// proof of that than the state ABORTED.
func IsReplaceable(p *Payment) bool {
	if p.Inferred != nil {
		return p.Inferred.Status.State == contract.Aborted
	}
	return isProvenVoid(p)
}

// Closed reports whether the settlement would have nothing to do if the flow ended now.
// Nothing proves that of a flow without legs.
func (p *Payment) Closed() bool { return p.Inferred == nil && p.isClosed(false) }
