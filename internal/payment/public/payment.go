// Package public turns a folded journal into the payment object that responses, webhooks and the event feed carry.
//
//	if viewer.Sees(p) {
//		object := public.Of(p, viewer)
//	}
//
// The package is pure. The object is a published contract, so fields may only be added.
package public

import (
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Payment is a payment as its callers see it.
type Payment struct {
	ID    string                  `json:"id"`
	Kind  payment.InstructionKind `json:"kind"`
	State contract.State          `json:"state"`
	// Version grows with every change, and may also grow without one.
	Version int32 `json:"version"`
	Order
	NextAction *NextAction `json:"nextAction,omitempty"`
	// Failure says why the payment is ABORTED or IN_DOUBT.
	Failure *Failure `json:"failure,omitempty"`
	// Void is true if the payment is certainly unpaid, and no repeat can take its place. Only then may its caller pay again.
	Void bool `json:"void,omitempty"`
	// MayRepeat is true while the flow of an ABORTED collection may still collect its money by a repeat.
	MayRepeat bool `json:"mayRepeat,omitempty"`
	Effects
	// InSuspense is true while some of the payee's money is in a suspense account. [Of] knows only that it went there.
	InSuspense bool `json:"inSuspense,omitempty"`
	// Refunded is the sum of the COMMITTED refunds, which [Of] does not know. Returned is that of the booked returns.
	Refunded    contract.Amount `json:"refunded,omitzero"`
	Returned    contract.Amount `json:"returned,omitzero"`
	Fees        []Fee           `json:"fees"`
	Legs        []Leg           `json:"legs"`
	Returns     []Return        `json:"returns,omitempty"`
	Links       Links           `json:"links"`
	CreatedBy   string          `json:"createdBy,omitempty"`
	CreatedAt   time.Time       `json:"createdAt,omitzero"`
	CompletedAt time.Time       `json:"completedAt,omitzero"`
}

// Effects are what flows and hooks have done with a payment.
type Effects struct {
	// Grant is the named grant under which a flow has started the payment.
	Grant string `json:"grant,omitempty"`
	// FailedStarts are the payments that the flow or a hook has tried to start, and that have moved no money.
	FailedStarts []FailedStart `json:"failedStarts,omitempty"`
	Products     []Product     `json:"products,omitempty"`
}

// Order is what a caller states, and the payment repeats.
type Order struct {
	From        Party             `json:"from"`
	To          Party             `json:"to"`
	Amount      string            `json:"amount"`
	Currency    string            `json:"currency"`
	Description string            `json:"description,omitempty"`
	Purpose     string            `json:"purpose,omitempty"`
	Attributes  map[string]string `json:"attributes,omitempty"`
	Reference   string            `json:"reference,omitempty"`
	Metadata    map[string]string `json:"metadata,omitempty"`
	ExecuteAt   time.Time         `json:"executeAt,omitzero"`
	ExpiresAt   time.Time         `json:"expiresAt,omitzero"`
}

// Party is a payer or a payee.
type Party struct {
	Type  string `json:"type,omitempty"`
	ID    string `json:"id,omitempty"`
	SubID string `json:"subId,omitempty"`
	// Institution is a tenant, a rail or a DFSP.
	Institution string `json:"institution,omitempty"`
	Name        string `json:"name,omitempty"`
	// Holder is the name that the party's rail has reported. Name may be the caller's own text there.
	Holder     string            `json:"holder,omitempty"`
	BankCode   string            `json:"bankCode,omitempty"`
	Attributes map[string]string `json:"attributes,omitempty"`
	Address    contract.Address  `json:"address,omitzero"`
}

// Identifier returns the party as terms have it.
func (p Party) Identifier() contract.Party {
	return contract.Party{Type: p.Type, ID: p.ID, SubID: p.SubID, FSP: p.Institution}
}

// Profile returns what a caller has stated about the party beside its identifier.
func (p Party) Profile() payment.Profile {
	return payment.Profile{Name: p.Name, BankCode: p.BankCode, Attributes: p.Attributes, Address: p.Address}
}

// Failure is a code with its explanation.
type Failure struct {
	Code    contract.Code `json:"code"`
	Message string        `json:"message"`
	// Party is "from" or "to" if that party's side has rejected the payment.
	Party string `json:"party,omitempty"`
}

// FailedStart has the name that the flow's author has given to a start. Payment is empty if none was ordered.
type FailedStart struct {
	Name    string  `json:"name"`
	Payment string  `json:"payment,omitempty"`
	Failure Failure `json:"failure"`
}

// Fee is what a party pays beside the amount.
type Fee struct {
	ID     string `json:"id,omitempty"`
	Bearer string `json:"bearer"`
	contract.Amount
}

// Leg is one debit or credit. It names its account only to a viewer that owns it.
type Leg struct {
	ID   string       `json:"id"`
	Side payment.Side `json:"side"`
	Role payment.Role `json:"role"`
	contract.Amount
	payment.Place
	Account           string           `json:"account,omitempty"`
	State             payment.LegState `json:"state"`
	ProviderReference string           `json:"providerReference,omitempty"`
}

// Return is a rail's undoing of the payment, in whole or in part.
type Return struct {
	State    payment.ReturnState `json:"state"`
	Amount   string              `json:"amount,omitempty"`
	Currency string              `json:"currency,omitempty"`
	Reason   string              `json:"reason,omitempty"`
	// Payment is the id of the payment that books the return.
	Payment           string `json:"payment,omitempty"`
	ProviderReference string `json:"providerReference,omitempty"`
	// ProviderCode is the provider's own code for the cause, such as AC04.
	ProviderCode string `json:"providerCode,omitempty"`
}

// Links are the ids of related things.
type Links struct {
	Batch string `json:"batch,omitempty"`
	// Original is the payment that a refund, a return or an assignment refers to.
	Original string `json:"original,omitempty"`
	// StartedBy is the payment whose flow has started this one, and Started are those that its own flow has started.
	StartedBy string   `json:"startedBy,omitempty"`
	Started   []string `json:"started,omitempty"`
	// RepeatOf is the first collection of a series, and Repeats are the further ones.
	RepeatOf string   `json:"repeatOf,omitempty"`
	Repeats  []string `json:"repeats,omitempty"`
	// Transfer is the id in the references at account systems and rails, if that is not the payment's own.
	Transfer string `json:"transfer,omitempty"`
	// Providers are the names that rails have for the payment, by the rail's id.
	Providers map[string]string `json:"providers,omitempty"`
}
