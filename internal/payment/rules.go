package payment

import (
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
)

// Rules tell the engine what to journal and to protect for a payment.
func Rules() record.JournalRules {
	return record.JournalRules{
		JobVariables: []string{contract.VarRequest, "loopCounter"},
		Watched:      []string{VarErrorCode, VarErrorMessage},
		// Operators must not change what hooks and their reviewers see, or what a task adds to the legs.
		Protected: []string{contract.VarPrepared, contract.VarRequest, contract.VarHookRun, contract.VarHookOutput, "payment", "role"},
		Constant: []string{
			contract.VarTransactionID, contract.VarTenant, contract.VarPayeeTenant, contract.VarPayer, contract.VarPayee, contract.VarAmount,
			contract.VarRefundOf, contract.VarPaymentHooks,
		},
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
