package ams

import (
	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/jobs"
)

// PayeeLoanTransfer serves payee-loan-transfer-{dfsp}: pay back the loan whose number account-identifier found. Where the account system
// has no loans it refuses, and the payer keeps the money. Somebody's savings account with the same number is never credited.
func PayeeLoanTransfer(dfsp string, systems jobs.Systems) sdk.Handler {
	return creditor("payee-loan-transfer-"+dfsp, systems, payeeTenant, func(c credit) string { return string(ams.LoanAccount(c.AccountNumber)) }, true)
}
