package contract

// ActionEffect is what an action does to money, in typed fields. An approval lapses if the effect, computed again, is another one.
type ActionEffect struct {
	Movements []EffectMovement `json:"movements,omitempty"`
	// Attempts name the operations, submissions or files whose outcome the action decides.
	Attempts []string        `json:"attempts,omitempty"`
	Warnings []EffectWarning `json:"warnings,omitempty"`

	// Fees are what the parties pay on top of the movements. An approval depends on them only if Priced is true, because an earlier
	// release has stored effects without them.
	Fees   []EffectMovement `json:"fees,omitempty"`
	Priced bool             `json:"priced,omitempty"`
	// Notes complete the movements, for example with balances. Failure says why the action would fail now. An approval depends on neither.
	Notes   []Fact `json:"notes,omitempty"`
	Failure Fact   `json:"failure,omitzero"`
}

// EffectMovement is money that goes from one party to another.
type EffectMovement struct {
	From   EffectParty `json:"from"`
	To     EffectParty `json:"to"`
	Amount Amount      `json:"amount"`
}

// EffectParty is one side of a movement. A field is empty if the hub does not know it, as for the many payees of a batch.
type EffectParty struct {
	Role    string `json:"role,omitempty"`
	Tenant  string `json:"tenantId,omitempty"`
	Rail    string `json:"rail,omitempty"`
	Account string `json:"account,omitempty"`
	Holder  string `json:"holder,omitempty"`
}

// EffectWarning is a risk that the approver accepts. The other fields say what Code applies to.
type EffectWarning struct {
	Code          string `json:"code"`
	TransactionID string `json:"transactionId,omitempty"`
	Reference     string `json:"reference,omitempty"`
	Count         int    `json:"count,omitempty"`
	Amount        Amount `json:"amount,omitzero"`
}
