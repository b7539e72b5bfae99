package payment

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
)

// Rules tell the engine what to journal and to protect for a payment.
func Rules() record.JournalRules {
	constants := []string{
		contract.VarTransactionID, contract.VarTenant, contract.VarPayeeTenant, contract.VarPayer, contract.VarPayee, contract.VarAmount,
		contract.VarRefundOf, contract.VarPaymentHooks,
	}
	// Operators must not change what hooks and their reviewers see, or what a task adds to the legs.
	protected := []string{contract.VarPrepared, contract.VarRequest, contract.VarHookRun, contract.VarHookOutput, "payment", "role"}
	for _, name := range append([]string{contract.VarPrepared, contract.VarPaymentOutcome, contract.VarStartedPayment}, constants...) {
		protected = append(protected, record.Fact(name, contract.StepPrefix))
	}
	// In a flow without their tasks, a worker may use these names.
	protected = append(protected,
		record.Fact(contract.VarBalance, contract.JobPaymentBalance), record.Fact(contract.VarTally, contract.JobPaymentTally))
	return record.JournalRules{
		JobVariables: []string{contract.VarRequest, "loopCounter"},
		Watched:      []string{VarErrorCode, VarErrorMessage},
		Protected:    append(protected, StrictRules()...),
		Constant:     constants,
		Steps: record.StepRules{
			JobTypePrefix: contract.StepPrefix,
			Settlement:    contract.PaymentSettlement,
			// These jobs would move money outside the legs.
			Forbidden: []string{
				contract.JobHold, contract.JobCredit, contract.JobBook, contract.JobRelease, contract.JobReverse,
				contract.JobTransferPrepare, contract.JobWalletTransfer, contract.JobCollect,
			},
		},
	}
}

// StrictRules are the entries of a journal's rules that make a flow or an agreement strict. The hub leaves out those of its own
// variables and fields that are empty, so they are optional.
func StrictRules() []string {
	return []string{record.StrictJournal, record.Lenient(contract.PaymentHooks), record.Optional(
		contract.VarPayeeTenant, contract.VarPayer, contract.VarPayee, contract.VarRefundOf, contract.VarPaymentHooks, contract.VarPrepared,
		contract.VarPaymentOutcome, contract.VarStartedPayment, contract.VarBalance, contract.VarHolder, contract.VarCounterparty,
		VarErrorCode, VarErrorMessage, "repeatOf", "clientCorrelationId", "channelRequest", "note", "clientRefId", "customData",
		"invalidInput", "initiator", "initiatorType", "scenario", "batchId", "batchRow", "traceparent", "tracestate",
	)}
}
