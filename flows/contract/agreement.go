package contract

// The hub gives an agreement these variables and [VarHolder], and nothing can change them. The parties also name the ends of its grants.
const (
	VarCounterparty = "counterparty"
	VarAgreement    = "agreement"
)

// Holder is the variable [VarHolder].
type Holder struct {
	Party
	Account string `json:"account"`
}

// AgreementState is the state of an agreement's instance, as callers read it.
type AgreementState string

// The states of an agreement.
const (
	AgreementActive    AgreementState = "ACTIVE"
	AgreementCompleted AgreementState = "COMPLETED"
	AgreementCancelled AgreementState = "CANCELLED"
)
