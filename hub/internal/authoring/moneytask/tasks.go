// Package moneytask is what the tools for flow authors know about money tasks: their descriptions, their element templates, and the
// checks of a model that uses them. Nothing here decides about money; package payment admits operations whatever a model says.
package moneytask

import (
	"slices"

	"github.com/payhub/payhub/connectors/sdk/schema"
	"github.com/payhub/payhub/flows/contract"
)

// HeaderReceived, set to true on a deliver task, tells lint that the flow is for payments whose money has already arrived.
const HeaderReceived = "fundsReceived"

// task describes one step.
type task struct {
	step        contract.Step
	title, text string
	// errors names the codes of the BPMN errors that it throws.
	errors string
	// request is the schema of its input; nil if it has none. required are the fields that the input must have.
	request  *schema.Schema
	required []string
	// fact is the variable of a task that only reads.
	fact string
	// builtIn is true if only a built-in flow uses the step, which then has no template.
	builtIn bool
}

const (
	invalidLeg = "`INVALID_LEG` if the tenant's rules refuse it, or money has already moved."
	placeCodes = "the code of the account system or rail, such as "
)

// tasks are in the order in which they usually run.
func tasks() []task {
	return []task{{
		step: contract.StepExchange, title: "Exchange currency",
		text: "Pays the payee in another currency, through two position accounts of the tenant. " +
			"It adds the legs `sold` and `bought`. Put it before the task that looks up the parties.",
		request: schema.For[contract.ExchangeLegsRequest](), required: []string{"amount", "currency", "sourceAccount", "targetAccount"},
		errors: invalidLeg,
	}, {
		step: contract.StepFee, title: "Add a fee",
		text:    "Adds a fee leg. The hub rounds the amount by the tenant's rule, and adds no leg for zero.",
		request: schema.For[contract.FeeRequest](), required: []string{"amount"}, errors: invalidLeg,
	}, {
		step: contract.StepSplit, title: "Split the payment",
		text: "Takes a part of the payee's credit and pays it to another party or account, at any account system of its tenant. " +
			"A split of everything takes over the leg `payee`, and must stay at the payee's tenant.",
		request: schema.For[contract.SplitRequest](), required: []string{"amount"}, errors: invalidLeg,
	}, {
		step: contract.StepPrepare, title: "Look up and quote",
		text: "Looks up the account of every leg and gets its quote. It moves no money, and sets the variable `prepared`.",
		errors: placeCodes + "`PARTY_NOT_FOUND`; `INVALID_LEG` for the account of a fee, split or exchange; " +
			"`TIMEOUT` if a lookup gets no response.",
	}, {
		step: contract.StepHooks, title: "Apply the result of the hooks", builtIn: true,
		text:   "Records the verdict of the hooks and adds their fees. Call the flow `payment-checks` instead of using this task.",
		errors: "the code of a hook's rejection, or `HOOK_FAILED`.",
	}, {
		step: contract.StepReserve, title: "Reserve the payer's money",
		text: "Holds every debit leg, or collects it on a rail. It first looks up any leg that has changed. The legs are fixed from here on.",
		errors: placeCodes + "`INSUFFICIENT_FUNDS`; `HOOK_FAILED` if a bound hook has not run; " +
			"`TIMEOUT` if the request could not be sent in time.",
	}, {
		step: contract.StepDeliver, title: "Pay the payee",
		text:   "Credits the payee's account, or pays out on a rail. Once this is done, the payment completes whatever the flow does next.",
		errors: placeCodes + "`ACCOUNT_CLOSED`; `NOT_ADMITTED` if the payer's money is not reserved.",
	}, {
		step: contract.StepBook, title: "Book the payment",
		text:   "Turns the holds into debits, and credits the fees and splits.",
		errors: placeCodes + "`ACCOUNT_FROZEN`; `NOT_ADMITTED` if the payee is not paid.",
	}, {
		step: contract.StepTransfer, title: "Transfer",
		text: "Reserves, pays and books in one task. It is one atomic operation if a single account system has all accounts " +
			"and can transfer.",
		errors: "those of the three tasks that it replaces.",
	}, {
		step: contract.StepRelease, title: "Release the payer's money",
		text:   "Releases the holds. A flow may also just end, because the settlement releases them too.",
		errors: "`NOT_ADMITTED` if the payee is paid or may be.",
	}, {
		step: contract.StepSettle, title: "Settle", builtIn: true,
		text:   "Resolves what a flow has left open. Only the flow `payment-settlement` uses it.",
		errors: "`NOT_ADMITTED` in any other flow.",
	}, startTask(), repeatTask(), askTask(), balanceTask(), tallyTask()}
}

func startTask() task {
	return task{
		step: contract.JobPaymentStart, title: "Start a payment",
		text: "Orders a further payment from a credit of this one, or under a grant, once for its name. " +
			"It needs either `request.grant` or `request.payee`. It sets the variable `startedPayment`, " +
			"which has the `transactionId` and the fields of `paymentOutcome`.",
		request: schema.For[contract.PaymentStartRequest](), required: []string{"name", "amount"},
		errors: "`NOT_ADMITTED` without a credit to pass on, or outside the rules of the grant; `LIMIT_EXCEEDED` if the leg or " +
			"the grant has too little left; " +
			"`INVALID_REQUEST` if no route fits. No money moves then. A payment that starts and fails is an outcome, and no error.",
	}
}

func repeatTask() task {
	return task{
		step: contract.JobPaymentRepeat, title: "Repeat the collection",
		text: "Tries a collection again that has failed for lack of funds or by expiry, once for its name. It waits for the outcome, and " +
			"sets `startedPayment` as a start does.",
		request: schema.For[contract.PaymentRepeatRequest](), required: []string{"name"},
		errors: "`NOT_ADMITTED` if an attempt has another outcome, the caller has cancelled, or the payment is itself a repeat; " +
			"`LIMIT_EXCEEDED` beyond the tenant's `collectionRepeats` or the first amount.",
	}
}

func askTask() task {
	return task{
		step: contract.JobPaymentAsk, title: "Ask the caller",
		text: "Shows a `nextAction` to one side of the payment, and waits for its response. It sets the variable `response`, which has the " +
			"`name`, any `otp`, and `by`, the key or user that has responded. Give it a boundary timer.",
		request: schema.For[contract.PaymentAskRequest](), required: []string{"name"}, errors: "none.",
	}
}

func balanceTask() task {
	return task{
		step: contract.JobPaymentBalance, title: "Read a balance", fact: contract.VarBalance,
		text: "Reads an account of the payer or the payee, after the task that looks up the parties. It sets the variable `balance`, " +
			"which has what is `available`, the `currency` and the account's `attributes`.",
		request: schema.For[contract.BalanceRequest](),
		errors: "`NOT_ADMITTED` if the party has no such account at the task's tenant; the code of the account system; " +
			"`TIMEOUT` if the payment expires during an outage.",
	}
}

func tallyTask() task {
	return task{
		step: contract.JobPaymentTally, title: "Count recent payments", fact: contract.VarTally,
		text: "Counts this payment once in a sliding window. It sets the variable `tally`, which has the `count` and the `sum` of the " +
			"payments that are not ABORTED, and both again in `committed`.",
		request: schema.For[contract.TallyRequest](), required: []string{"name", "key", "window"},
		errors: "none. An invalid request, such as a null key, is an incident.",
	}
}

// IsStep reports whether the hub serves a job type as a money task.
func IsStep(jobType string) bool {
	return slices.Contains(contract.PaymentSteps(), contract.Step(jobType))
}

// field is a field of a request. Its name is a path such as party.fspId.
type field struct {
	name, description string
	required          bool
}

func (t task) fields() []field {
	if t.request == nil {
		return nil
	}
	return t.fieldsOf(t.request, "")
}

func (t task) fieldsOf(object *schema.Schema, prefix string) (fields []field) {
	for _, f := range object.Properties {
		name := prefix + f.Name
		if len(f.Schema.Properties) > 0 {
			fields = append(fields, t.fieldsOf(f.Schema, name+".")...)
			continue
		}
		fields = append(fields, field{name, f.Schema.Description, slices.Contains(t.required, name)})
	}
	return fields
}
