package contract

import "encoding/json"

// Step is the job type of a money task. The hub admits and executes what the step names; the flow decides only whether and when.
type Step string

// StepPrefix begins the job type of every step.
const StepPrefix = "payhub.payment."

// The steps. Each completes when its operations are done, and throws a BPMN error if one is rejected or not admitted.
const (
	StepPrepare  Step = StepPrefix + "prepare"  // looks up and quotes the legs, and sets VarPrepared
	StepHooks    Step = StepPrefix + "hooks"    // HookRun: applies the result of the hooks, and sets VarPrepared
	StepFee      Step = StepPrefix + "fee"      // FeeRequest: adds a fee
	StepSplit    Step = StepPrefix + "split"    // SplitRequest: pays a part of the amount to another account
	StepExchange Step = StepPrefix + "exchange" // ExchangeLegsRequest: pays the payee in another currency
	StepReserve  Step = StepPrefix + "reserve"  // holds or collects the payer's money
	StepDeliver  Step = StepPrefix + "deliver"  // credits or pays out to the payee
	StepBook     Step = StepPrefix + "book"     // debits the holds, and credits fees and splits
	StepTransfer Step = StepPrefix + "transfer" // reserves, delivers and books; atomically where one account system can
	StepRelease  Step = StepPrefix + "release"  // gives the payer's money back, unless the payee is paid or may be
	StepSettle   Step = StepPrefix + "settle"   // of PaymentSettlement: resolves what the flow left open
)

// PaymentSteps lists the steps, in the order in which they usually run.
func PaymentSteps() []Step {
	return []Step{
		StepExchange, StepFee, StepSplit, StepPrepare, StepHooks, StepReserve, StepDeliver, StepBook, StepTransfer, StepRelease, StepSettle,
	}
}

// The process ids of the flows that are made of steps.
const (
	PaymentBetweenAccounts = "payment-between-accounts"
	PaymentPayout          = "payment-payout"
	PaymentCollection      = "payment-collection"
	PaymentIncoming        = "payment-incoming"
	PaymentRailReturn      = "payment-rail-return"
	PaymentChecks          = "payment-checks"     // runs the hooks; the four above call it
	PaymentSettlement      = "payment-settlement" // the engine starts it when a flow ends with anything open
)

// The codes of the BPMN errors that the hub itself throws at a step.
const (
	CodeNotAdmitted Code = "NOT_ADMITTED" // the step would create or lose money at this point of the flow
	CodeInvalidLeg  Code = "INVALID_LEG"  // a fee, split or exchange cannot be added
)

// VarPrepared is the variable that has the [Prepared] payment. It informs the flow, and changing it changes no leg.
const VarPrepared = "prepared"

// Prepared is a payment whose parties were found.
type Prepared struct {
	// AwaitsHooks is true until PaymentChecks has run, if a hook is bound.
	AwaitsHooks bool `json:"awaitsHooks"`
	// Atomic is true if one operation can execute all legs.
	Atomic bool          `json:"atomic"`
	Payer  PreparedParty `json:"payer"`
	Payee  PreparedParty `json:"payee"`
	// RailCharge is set if the rail has quoted what it will take from the tenant's float.
	RailCharge Amount `json:"railCharge,omitzero"`
	// Cost is set if the rail converts the amount. It is what that costs in the payer's currency, before fees.
	Cost Amount `json:"cost,omitzero"`
	// Receipt is set if the payer's money has arrived on a rail.
	Receipt ProviderReceipt `json:"receipt,omitzero"`
	// Origin is set if the flow's own tenant has ordered the payment.
	Origin PaymentOrigin `json:"origin,omitzero"`
	// Instruction is set if a hook is bound.
	Instruction *Instruction `json:"instruction,omitempty"`
}

// PreparedParty is a party with what it pays or gets, fees included.
type PreparedParty struct {
	Account string `json:"account,omitempty"`
	Name    string `json:"name,omitempty"`
	Amount  Amount `json:"amount"`
	// Attributes, such as amountDue, are those that its account system shows. The pointer keeps the type comparable.
	Attributes *map[string]string `json:"attributes,omitempty"`
	// AccountAttributes, such as a KYC tier, are only for its own tenant's limits and hooks.
	AccountAttributes *map[string]string `json:"accountAttributes,omitempty"`
}

// VarFailJob has the key of a job whose malformed request staff end as a failure. FailJobHint is in the message of such an incident.
const (
	VarFailJob  = "payhubFailJob"
	FailJobHint = "Correct the model, or let the task fail by resolving this incident with the variables"
)

// FeeRequest adds a fee. The hub rounds Amount by the tenant's rule, and adds no leg for zero.
type FeeRequest struct {
	Amount  json.Number `json:"amount" doc:"the fee in the bearer's currency, such as number(amount.amount) * 0.01"`
	Bearer  string      `json:"bearer,omitempty" doc:"PAYER (the default) pays it on top; PAYEE gets that much less"`
	Account string      `json:"account,omitempty" doc:"where it is credited; the tenant's fee account by default"`
	Tenant  string      `json:"tenant,omitempty" doc:"whose account that is; the payment's tenant by default"`
	ID      string      `json:"id,omitempty" doc:"the id of the leg, fee by default; each fee of a payment needs its own"`
	Refunds bool        `json:"refunds,omitempty" doc:"=true to charge a refund too"`
}

// SplitRequest takes Amount from the payee's credit and pays it to Party or Account.
type SplitRequest struct {
	Amount  json.Number `json:"amount" doc:"the part, in the payee's currency"`
	Party   Party       `json:"party,omitzero" doc:"who gets it"`
	Account string      `json:"account,omitempty" doc:"the account, instead of a party"`
	Tenant  string      `json:"tenant,omitempty" doc:"whose customer that is; the payee's tenant by default"`
	ID      string      `json:"id,omitempty" doc:"the id of the leg, split by default; each split of a payment needs its own"`
}

// ExchangeLegsRequest pays the payee Amount in Currency, through the tenant's two position accounts.
type ExchangeLegsRequest struct {
	Amount        json.Number `json:"amount" doc:"what the payee gets"`
	Currency      string      `json:"currency" doc:"the payee's currency"`
	SourceAccount string      `json:"sourceAccount" doc:"the position account that is credited in the payer's currency"`
	TargetAccount string      `json:"targetAccount" doc:"the position account that is debited in the payee's currency"`
}
