package ams

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/jobs"
)

// PayeeCommitTransfer serves payee-commit-transfer-{dfsp}: credit the payee of a scheme's transfer, if it is of the amount
// that was quoted. The key derives from the transfer; the original draws a new one for every attempt, and so pays twice.
func PayeeCommitTransfer(dfsp string, systems jobs.Systems) sdk.Handler {
	return creditor("payee-commit-transfer-"+dfsp, systems,
		func(c credit) string { return c.Tenant }, func(c credit) string { return c.Account }, false)
}
