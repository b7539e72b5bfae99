package places

import (
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// pushBody is a push as the inbox stores it.
type pushBody struct {
	Reference         string        `json:"reference,omitempty"`
	ProviderReference string        `json:"providerReference,omitempty"`
	Receipt           string        `json:"receipt,omitempty"`
	State             rail.State    `json:"state"`
	Code              contract.Code `json:"code,omitempty"`
	Reason            string        `json:"reason,omitempty"`
	Halted            bool          `json:"halted,omitempty"`
	Scope             rail.Scope    `json:"scope,omitempty"`
	Amount            *anyAmount    `json:"amount,omitempty"`
	Charge            anyAmount     `json:"charge,omitzero"`
	ReturnID          string        `json:"returnId,omitempty"`
	ReturnReason      string        `json:"returnReason,omitempty"`
	Returned          anyAmount     `json:"returned,omitzero"`
	ReturnedInFull    bool          `json:"returnedInFull,omitempty"`
}

// anyAmount is not validated when it is read, because an invalid amount must still reach its payment as a mismatch.
type anyAmount money.Amount

func pushBodyOf(p rail.Push) pushBody {
	r := p.Result
	b := pushBody{
		Reference: p.Reference, ProviderReference: r.ProviderReference, Receipt: r.Receipt, State: r.State, Code: r.Code, Reason: r.Reason,
		Halted: r.Halted, Scope: r.Scope, Amount: (*anyAmount)(p.Amount), Charge: anyAmount(r.Charge), ReturnedInFull: p.ReturnedInFull,
	}
	if r.Return != nil {
		b.ReturnID, b.ReturnReason, b.Returned = r.Return.ID, r.Return.Reason, anyAmount(r.Return.Amount)
	}
	return b
}

func (b pushBody) push() rail.Push {
	r := rail.Result{
		ProviderReference: b.ProviderReference, Receipt: b.Receipt, State: b.State, Code: b.Code, Reason: b.Reason,
		Halted: b.Halted, Scope: b.Scope, Charge: money.Amount(b.Charge),
	}
	if b.State == rail.Returned {
		r.Return = &rail.Return{ID: b.ReturnID, Reason: b.ReturnReason, Amount: money.Amount(b.Returned)}
	}
	return rail.Push{Reference: b.Reference, Result: r, Amount: (*money.Amount)(b.Amount), ReturnedInFull: b.ReturnedInFull}
}
