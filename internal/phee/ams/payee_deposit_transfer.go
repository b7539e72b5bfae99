package ams

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/jobs"
)

// PayeeDepositTransfer serves payee-deposit-transfer-{dfsp}: credit the payee of a deposit. It says truthfully whether it
// did; the original completes its job twice, the second time always as a success.
func PayeeDepositTransfer(dfsp string, systems jobs.Systems) sdk.Handler {
	return creditor("payee-deposit-transfer-"+dfsp, systems, payeeTenant, func(c credit) string { return c.AccountNumber }, true)
}
