package contract

import "encoding/json"

// JobPaymentStart starts another payment, once for its name: PaymentStartRequest → VarStartedPayment. It is no step of the flow's own
// payment, so any process may use it.
const JobPaymentStart = StepPrefix + "start"

// VarStartedPayment is the variable in which [JobPaymentStart] leaves its [StartedPayment].
const VarStartedPayment = "startedPayment"

// PaymentStartRequest orders a payment. It has no tenant, because that comes from the flow's payment or from its grant.
type PaymentStartRequest struct {
	Name        string      `json:"name" doc:"names this start, such as sweep; the same name is the same payment"`
	Amount      json.Number `json:"amount" doc:"what the payment is for, without rounding"`
	Grant       string      `json:"grant,omitempty" doc:"the name of a tenant's grant, which chooses the payer and the payee"`
	Currency    string      `json:"currency,omitempty" doc:"that of the leg or the grant by default, and never another"`
	Payee       Party       `json:"payee,omitzero"`
	PayeeName   string      `json:"payeeName,omitempty" doc:"for a rail that needs it"`
	BankCode    string      `json:"bankCode,omitempty" doc:"the payee's, for a rail that needs it"`
	Description string      `json:"description,omitempty" doc:"the text for the parties' statements"`
	MaxFees     json.Number `json:"maxFees,omitempty" doc:"the most that the payer pays on top of the amount, 0 by default"`
	Leg         string      `json:"leg,omitempty" doc:"in a payment's flow, the credit that is passed on; payee by default"`
	Payer       string      `json:"payer,omitempty" doc:"under a grant without a name, the account that pays, if several are granted"`
	Wait        bool        `json:"wait,omitempty" doc:"=true to wait for the outcome"`
}

// StartedPayment is a started payment with its status at the end of the task.
type StartedPayment struct {
	TransactionID string `json:"transactionId"`
	PaymentOutcome
	// Refunded is the part of the amount that has gone back by now. Only an agreement gets it.
	Refunded json.Number `json:"refunded,omitempty"`
}

// JobPaymentRepeat tries a failed collection again, once for its name: PaymentRepeatRequest → VarStartedPayment.
const JobPaymentRepeat = StepPrefix + "repeat"

// PaymentRepeatRequest orders a collection with the parties of the flow's own.
type PaymentRepeatRequest struct {
	Name   string      `json:"name" doc:"names this attempt, such as day 2; the same name is the same payment"`
	Amount json.Number `json:"amount,omitempty" doc:"at most that of the first collection, which is the default"`
}
