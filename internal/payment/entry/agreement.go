package entry

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Agreement is the part of a [Subject] that an agreement has. Its parties are under keys that exports mask.
type Agreement struct {
	ID        string `json:"id"`
	CreatedBy string `json:"createdBy"`
	// Key is the caller's idempotency key, and BodyHash is that of its request.
	Key      string `json:"key"`
	BodyHash []byte `json:"bodyHash"`
	// ByLimitedKey is true if the caller was limited to accounts. No grant that is added later lets it pay from a fixed account.
	ByLimitedKey bool `json:"byLimitedKey,omitempty"`

	Holder contract.Party `json:"holder"`
	// Account is the holder's at the opening, and System is the further account system that has it.
	Account      string         `json:"account"`
	System       string         `json:"system,omitempty"`
	Counterparty contract.Party `json:"counterparty,omitzero"`
	Profiles     Profiles       `json:"personalInfo,omitzero"`
	// Payee is the holder of the counterparty's alias at the opening, if its place has reported one.
	Payee payment.Holder `json:"payeeAtAcceptance,omitzero"`
}

// Profiles are what the caller has stated about the parties of an agreement.
type Profiles struct {
	Holder       payment.Profile `json:"holder,omitzero"`
	Counterparty payment.Profile `json:"counterparty,omitzero"`
}

// AgreementIn returns the subject of an instance, and reports whether that is an agreement.
func AgreementIn(view sdk.InstanceView) (Subject, bool) {
	s, found := SubjectIn(view.Journal)
	return s, found && s.Agreement != nil
}

// HolderLeg returns the account of an agreement's holder, as a leg without an id, a side or an amount.
func (s Subject) HolderLeg() payment.Leg {
	return payment.AccountLeg(payment.Place{Tenant: s.Tenant, System: s.Agreement.System}, payment.RolePayer, s.Agreement.Account)
}
