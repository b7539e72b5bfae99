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
		Protected:    protected,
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
