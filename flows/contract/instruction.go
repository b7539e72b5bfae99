package contract

// Instruction says who pays whom, and why. Rails, account systems and hooks get it. The meanings are those of ISO 20022.
type Instruction struct {
	// Kind is transfer, payout, collection, incoming, request, refund, return or assignment.
	Kind  string       `json:"kind"`
	Payer PartyDetails `json:"payer"`
	Payee PartyDetails `json:"payee"`
	// Description is the text for the parties' statements.
	Description string `json:"description,omitempty"`
	// Purpose is a code such as SALA.
	Purpose string `json:"purpose,omitempty"`
	// Attributes are the entries of the request's extensionList.
	Attributes map[string]string `json:"attributes,omitempty"`
}

// PartyDetails describe one side of a payment.
type PartyDetails struct {
	Party
	// Name is the account system's for a tenant's customer, and the caller's for a party on a rail. Either stands in for the other.
	Name string `json:"name,omitempty"`
	// BankCode identifies the party's bank on its rail, for example by a sort code or a BIC.
	BankCode   string            `json:"bankCode,omitempty"`
	Attributes map[string]string `json:"attributes,omitempty"`
	Address    Address           `json:"address,omitzero"`
}

// ResolvedFrom has the caller's names that a tenant's directory has turned into the payer and the payee. Each may be empty.
type ResolvedFrom struct {
	Program     string `json:"program,omitempty"`
	Beneficiary Party  `json:"beneficiary,omitzero"`
}

// ProviderReceipt names money that has arrived on a rail.
type ProviderReceipt struct {
	Rail string `json:"rail"`
	// Number is the receipt that the provider has given the payer. It is empty if the provider has sent none.
	Number string `json:"number,omitempty"`
}
