package payment

import (
	"cmp"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// InstructionKind says what a payment is for. [Kind] is that of one operation.
type InstructionKind string

// The kinds of payments.
const (
	KindTransfer   InstructionKind = "transfer"   // between two accounts of this hub's tenants
	KindPayout     InstructionKind = "payout"     // to a party on a rail
	KindCollection InstructionKind = "collection" // from a party on a rail, at the tenant's request
	KindIncoming   InstructionKind = "incoming"   // from a party on a rail, which started it
	KindRequest    InstructionKind = "request"    // pays a request to pay
	KindRefund     InstructionKind = "refund"     // gives a payment back, at the payee's request
	KindReturn     InstructionKind = "return"     // books what a place has undone
	KindAssignment InstructionKind = "assignment" // moves money out of suspense
	KindCorrection InstructionKind = "correction" // moves money that another payment has credited
	KindRecovery   InstructionKind = "recovery"   // pays or writes off a receivable
)

// Instruction is what an entrance knows of a payment besides its identifiers and its amount. The meanings are those of ISO 20022.
// Journals of data format 3 have none of it. Free text has the JSON names of the channel API, so that every mask of those covers it.
// A test holds the default mask to the fields that are tagged as personal.
type Instruction struct {
	Kind InstructionKind `json:"kind,omitempty"`
	// From and To describe the payer and the payee as the entrance gave them. A name that a lookup finds is in the party's leg.
	From Profile `json:"from,omitzero"`
	To   Profile `json:"to,omitzero"`
	// ResolvedFrom has the caller's own names for them, if the tenant's directory has resolved any.
	ResolvedFrom contract.ResolvedFrom `json:"resolvedFrom,omitzero"`
	// Description is the text for the parties' statements, and Purpose is a code such as SALA.
	Description string `json:"note,omitempty" personal:"true"`
	Purpose     string `json:"purpose,omitempty"`
	// Attributes are values that a rail, a hook or an account system defines.
	Attributes map[string]string `json:"extensionList,omitempty" personal:"true"`
	// BatchID is set for every row of a batch, and only for those.
	BatchID string `json:"batchId,omitempty"`
	// RetryOf has the ids of the failed payments that a retried row repeats.
	RetryOf []string `json:"retryOf,omitempty"`
	// ReturnOf is the id of the payment that a return undoes.
	ReturnOf string `json:"returnOf,omitempty"`
	// RefundReturned is true for the return of a refund, which can be refunded in its turn.
	RefundReturned bool   `json:"refundReturned,omitempty"`
	Relink         Relink `json:"relink,omitzero"`
	// Original is the id that callers know for a refunded payment, if that is not its transaction id.
	Original string `json:"original,omitempty"`
	// ExpiresAt is when unsent work expires, in Unix milliseconds; 0 means the default of the payment's kind.
	ExpiresAt int64 `json:"expiresAt,omitempty"`
	// CreatedBy is the key, user or rail that ordered the payment.
	CreatedBy string `json:"createdBy,omitempty"`
	// Entrance is declared by the code that accepts the order.
	Entrance contract.Entrance `json:"entrance,omitempty"`
	// ExecuteAt is when the caller wanted the payment to start, in Unix milliseconds; 0 means at once.
	ExecuteAt int64  `json:"executeAt,omitempty"`
	Labels    Labels `json:"callerLabels,omitzero"`
}

// DueAt is when a payment starts, in Unix milliseconds.
func DueAt(p *Payment) int64 { return max(p.History.AcceptedAt, p.Terms.ExecuteAt) }

// Labels are the caller's own notes on a payment. They go to no place, and the other party does not see them.
type Labels struct {
	Reference string            `json:"clientRefId,omitempty"`
	Metadata  map[string]string `json:"attributes,omitempty" personal:"true"`
}

// Profile describes a party beyond its identifier.
type Profile struct {
	Name string `json:"name,omitempty" personal:"true"`
	// BankCode identifies the party's bank on its rail, for example by a sort code or a BIC.
	BankCode   string            `json:"bankCode,omitempty"`
	Attributes map[string]string `json:"attributes,omitempty" personal:"true"`
	Address    contract.Address  `json:"address,omitzero" personal:"true"`
	// BankCodeOptional is set by the channel API, which has always let its callers send a bank code that nothing reads.
	BankCodeOptional bool `json:"bankCodeOptional,omitempty"`
}

// CreatedByRail is the [Instruction.CreatedBy] of a payment that a rail has reported.
func CreatedByRail(id string) string { return "rail:" + id }

func (in Instruction) clone() Instruction {
	in.From.Attributes = maps.Clone(in.From.Attributes)
	in.To.Attributes = maps.Clone(in.To.Attributes)
	in.Attributes = maps.Clone(in.Attributes)
	in.Labels.Metadata = maps.Clone(in.Labels.Metadata)
	in.RetryOf = slices.Clone(in.RetryOf)
	return in
}

// KindOrDefault returns the kind that the terms declare, and otherwise the one that follows from their places.
func (t Terms) KindOrDefault() InstructionKind {
	switch {
	case t.Kind != "":
		return t.Kind
	case t.RefundOf != "":
		return KindRefund
	case t.PayeeRail != "":
		return KindPayout
	case t.Tenant == "":
		return KindIncoming
	case t.PayerRail != "":
		return KindCollection
	}
	return KindTransfer
}

// Stated returns the instruction as the entrance gave it.
func (t Terms) Stated() contract.Instruction {
	in := t.Instruction.clone()
	return contract.Instruction{
		Kind: string(t.KindOrDefault()), Payer: in.From.of(t.Payer), Payee: in.To.of(t.Payee),
		Description: in.Description, Purpose: in.Purpose, Attributes: in.Attributes,
	}
}

func (p Profile) of(party contract.Party) contract.PartyDetails {
	return contract.PartyDetails{Party: party, Name: p.Name, BankCode: p.BankCode, Attributes: p.Attributes, Address: p.Address}
}

// Describe returns the instruction with the names that the lookups have found.
func Describe(p *Payment) contract.Instruction {
	in := p.Terms.Stated()
	in.Payer.Name = nameOf(p.Leg(PayerLeg), in.Payer.Name)
	in.Payee.Name = nameOf(p.Leg(PayeeLeg), in.Payee.Name)
	return in
}

// nameOf prefers the account system's name for its own customer, so that a caller cannot pay under another name.
func nameOf(l *Leg, stated string) string {
	switch {
	case l == nil, l.ReplacesPayee():
		return stated
	case l.OnRail():
		return cmp.Or(stated, l.Name)
	}
	return cmp.Or(l.Name, stated)
}

// ProfileOf returns what the entrance has said about the party of a leg.
func (t Terms) ProfileOf(leg string) Profile {
	switch leg {
	case PayerLeg:
		return t.From
	case PayeeLeg:
		return t.To
	}
	return Profile{}
}
