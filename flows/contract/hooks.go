package contract

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/flows/contract/money"
)

// The process ids of the flows that run hooks.
const (
	PaymentHooks        = "payment-hooks"
	FeeCredit           = "fee-credit"
	PaymentNotification = "payment-notification"
)

// The job types of hooks.
const (
	JobHooksRun    = "hub.hooks.run"    // HookRequest → HookRun: runs hooks until one is a process, one rejects, or none is left
	JobHooksNotify = "hub.hooks.notify" // Notification → Notification: starts the hook if the payment has a new outcome
)

// The variables of hooks.
const (
	VarPaymentHooks = "paymentHooks" // []HookCall; set by the hub, absent if no hook is bound
	VarHookFee      = "hookFee"      // HookFee; null without a fee
	VarHookRun      = "hookRun"      // HookRun
	VarHookOutput   = "hookOutput"   // the result of the hook process that was called last
	VarNotification = "notification" // Notification
)

// SourceHook is the source of a rejection by a hook.
const SourceHook = "hook"

// The codes of a payment that its hooks rejected. A hook may return a code of its own instead of the first two.
const (
	CodeScreeningRejected Code = "SCREENING_REJECTED"
	CodeOverLimit         Code = "OVER_LIMIT"
	CodePayeeRejected     Code = "PAYEE_REJECTED" // by the payee's institution or its hook, whose reason the payer does not learn
	CodeHookFailed        Code = "HOOK_FAILED"    // a hook returned no valid result
)

// The names of the hooks, and the roles that a tenant has in a payment.
const (
	HookScreening    = "screening"
	HookFees         = "fees"
	HookCommitted    = "committed"
	HookNotification = "notification"

	RolePayer = "payer"
	RolePayee = "payee"
)

// The ids of the fees of the payer's and the payee's hook, unless their entries give others.
const (
	FeeTariff      = "tariff"
	FeePayeeTariff = "payeetariff"
)

// DefaultFeeID returns the id of the fee of a role's hook whose entry gives none.
func DefaultFeeID(role string) string {
	if role == RolePayee {
		return FeePayeeTariff
	}
	return FeeTariff
}

// Entries are a list that may be written as its only entry, such as the bindings of a hook.
type Entries[T any] []T

// UnmarshalYAML reads a list, or one entry without a list.
func (e *Entries[T]) UnmarshalYAML(decode func(any) error) error {
	var written any
	if err := decode(&written); err != nil {
		return err
	}
	if _, isList := written.([]any); isList {
		return decode((*[]T)(e))
	}
	*e = make([]T, 1)
	return decode(&(*e)[0])
}

// Binding names a process or a decision.
type Binding struct {
	Process  string `json:"process,omitempty"`
	Decision string `json:"decision,omitempty"`
}

// HookCall is one hook that a tenant has bound to a payment.
type HookCall struct {
	Binding
	Tenant     string `json:"tenant"`
	Role       string `json:"role"`
	Hook       string `json:"hook"`
	FeeAccount string `json:"feeAccount,omitempty"`
	// Confidential replaces the code and reason of a rejection, because another tenant reads the payment's status.
	Confidential bool `json:"confidential,omitempty"`
	// Rounding is the tenant's rule for a fee, and Legs is true if the hub executes the payment's legs.
	Rounding string `json:"rounding,omitempty"`
	Legs     bool   `json:"legs,omitempty"`
	// Strict rejects what is usually a mistake. Only a payment of an earlier release may lack it.
	Strict bool `json:"strict,omitempty"`
	// StrictProcess makes a hook's process as strict as a decision. Such a payment may lack this too.
	StrictProcess bool `json:"strictProcess,omitempty"`
	// QuotedFee replaces the fee that the hook returns, because a quote has promised it. It is "0" for a refund that is free.
	QuotedFee string `json:"quotedFee,omitempty"`
	// MaxFee is the tenant's bound. Only a payment of an earlier release may lack it.
	MaxFee money.FeeBound `json:"maxFee,omitzero"`
	// FeeID is the id of the hook's fee. It is empty for the [DefaultFeeID].
	FeeID string `json:"id,omitempty"`
	// FeeIDs are those of the fees that the hook may read. Without OnlyFeeIDs, as an earlier release wrote it, it may also read the defaults.
	FeeIDs     []string `json:"feeIds,omitempty"`
	OnlyFeeIDs bool     `json:"onlyFeeIds,omitempty"`
	// Exempt is applied when the hooks are bound, so no payment stores it.
	Exempt Exemptions `json:"-"`
}

// Exemptions are the kinds of payments that a screening hook does not see.
type Exemptions struct{ Batches, Agreements, Starts, Refunds bool }

// IsCheck reports whether a payment has to pass the hook before money moves.
func (c HookCall) IsCheck() bool { return c.Hook == HookScreening || c.Hook == HookFees }

// FeeLeg returns the id of the leg that a fees hook adds.
func (c HookCall) FeeLeg() string { return cmp.Or(c.FeeID, DefaultFeeID(c.Role)) }

// HookRequest is the input of JobHooksRun.
type HookRequest struct {
	Hooks   []HookCall      `json:"hooks"`
	Payment json.RawMessage `json:"payment"` // passed to each hook
	Run     HookRun         `json:"run"`     // the previous result of the job, or null
	Output  json.RawMessage `json:"output"`  // of the process that Run named
	// AccountAttributes are by role. Each hook gets only those of its own.
	AccountAttributes map[string]map[string]string `json:"accountAttributes,omitempty"`
	// Origin is only for the hooks of the tenant that keeps the payment.
	Origin PaymentOrigin `json:"origin,omitzero"`
}

// HookRun is the progress of a payment's hooks. Either Outcome is set, or Process is to be called.
type HookRun struct {
	Result
	HookFee
	Index   int    `json:"index"` // of the current hook
	Process string `json:"process,omitempty"`
	Role    string `json:"role,omitempty"`
	// AccountAttributes are for Process.
	AccountAttributes *map[string]string `json:"accountAttributes,omitempty"`
	// Origin is for Process.
	Origin PaymentOrigin `json:"origin,omitzero"`
	// StrictInput is the whole variable payment for a Process that runs strictly.
	StrictInput *json.RawMessage `json:"strictInput,omitempty"`
	// PayeeFee is the fee of the payee's hook, which the payee bears. Only a payment with legs can have one.
	PayeeFee HookFee `json:"payeeFee,omitzero"`
	// Fees are those of the payer's hooks that have an id of their own.
	Fees []HookFee `json:"fees,omitempty"`
	// Digest identifies the list of hooks that has run.
	Digest string `json:"digest,omitempty"`
}

// AllFees lists the fees that have been charged, each with its id.
func (r HookRun) AllFees() []HookFee {
	tariff, ofPayee := r.HookFee, r.PayeeFee
	tariff.ID, ofPayee.ID = cmp.Or(tariff.ID, FeeTariff), cmp.Or(ofPayee.ID, FeePayeeTariff)
	all := slices.Concat([]HookFee{tariff}, r.Fees, []HookFee{ofPayee})
	return slices.DeleteFunc(all, func(fee HookFee) bool { return fee.Fee.Value == "" })
}

// HookFee is a fee that the payer pays on top of the amount. The flow adds the two when it holds, because a quote may
// still change the amount.
type HookFee struct {
	// ID is as [HookCall.FeeID].
	ID      string `json:"id,omitempty"`
	Tenant  string `json:"tenant,omitempty"`
	Account string `json:"account,omitempty"`
	Fee     Amount `json:"fee,omitzero"`
	// Credited is set by the flow after the fee's credit. Only a payment without a journal relies on it.
	Credited bool `json:"credited,omitempty"`
	// Bearer is PAYEE if the fee is taken from the payee's credit. Only a payment with legs can have such a fee.
	Bearer string `json:"bearer,omitempty"`
}

// Notification is the state of PaymentNotification.
type Notification struct {
	Process       string `json:"process"`
	Tenant        string `json:"tenant"` // that bound the hook
	Role          string `json:"role"`
	Owner         string `json:"owner"` // the tenant of the payment's idempotency key
	API           string `json:"api"`   // its namespace
	TransactionID string `json:"transactionId"`
	Notified      State  `json:"notified,omitempty"` // the last state that the hook was started for
	Late          bool   `json:"late,omitempty"`     // watches a change after a final state
	Final         bool   `json:"final"`
	Entry         int    `json:"entry,omitempty"` // the position in the hook's list
}

func hookJobTypes() []string { return []string{JobHooksRun, JobHooksNotify} }

// hookVariables include the inputs and outputs of a hook process.
func hookVariables() []string {
	return []string{
		VarPaymentHooks, VarHookFee, VarHookRun, VarHookOutput, VarNotification, VarPrepared,
		"role", "allowed", "fee", "feeBearer", "errorCode",
		"payhubStrict", "accountAttributes", "traceparent",
		"errorMessage",
	}
}
