package contract

// Fact is a statement for an operator, as a code and fields. The console and the command line write its sentence in the user's language.
// A client must tolerate a code that it does not know.
type Fact struct {
	Code string `json:"code"`
	// Account and Holder say whose money it is about.
	Account string `json:"account,omitempty"`
	Holder  string `json:"holder,omitempty"`
	Amount  Amount `json:"amount,omitzero"`
	Fee     Amount `json:"fee,omitzero"`
	// Limit is the most that is possible.
	Limit   Amount      `json:"limit,omitzero"`
	Balance FactBalance `json:"accountBalance,omitzero"`
	Count   int         `json:"count,omitempty"`
	// Rejection is the code with which an account or a payment was rejected.
	Rejection Code `json:"reasonCode,omitempty"`
	// TransactionID and State are those of a payment.
	TransactionID string `json:"transactionId,omitempty"`
	State         State  `json:"state,omitempty"`
}

// FactBalance is what an account has available now, and after an action.
type FactBalance struct {
	Before Amount `json:"before"`
	After  Amount `json:"after,omitzero"`
}
