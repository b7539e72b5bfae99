package contract

import "encoding/json"

// The tasks by which a payment's flow and its hooks read facts. They move no money.
const (
	JobPaymentBalance = StepPrefix + "balance" // BalanceRequest → VarBalance
	JobPaymentTally   = StepPrefix + "tally"   // TallyRequest → VarTally
)

// The variables in which those tasks leave a [Balance] and a [Tally].
const (
	VarBalance = "balance"
	VarTally   = "tally"
)

// BalanceRequest names an account of one of the payment's parties.
type BalanceRequest struct {
	Of string `json:"of,omitempty" doc:"payer, payee, payer.ATTRIBUTE, or an agreement's holder; by default a hook's own side, or payer"`
}

// Balance is what an account has available. It is no hold, so two payments may act on the same figure.
type Balance struct {
	Available string `json:"available"`
	Currency  string `json:"currency"`
	// Attributes are those of the account that the tenant's settings name. The key is one that exports mask.
	Attributes map[string]string `json:"attributes"`
}

// TallyRequest counts a payment among the tenant's others with the same name, key and window.
type TallyRequest struct {
	Name   string          `json:"name" doc:"names the tally, such as burst; a tenant's flows and hooks that use the same name share it"`
	Key    json.RawMessage `json:"key" doc:"what is counted apart, such as =prepared.payer.account; a list has several parts"`
	Window string          `json:"window" doc:"how far back it counts, such as PT10M or P30D"`
}

// Tally has the payments of a window that are not ABORTED, the flow's own among them.
type Tally struct {
	TallyTotal
	// Currency is that of the flow's payment, and of the sums.
	Currency string `json:"currency"`
	// Committed has only the COMMITTED ones.
	Committed TallyTotal `json:"committed"`
}

// TallyTotal counts payments of all currencies, and adds up those of one.
type TallyTotal struct {
	Count int    `json:"count"`
	Sum   string `json:"sum"`
}
