package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
)

// TransferValidation serves transfer-validation-ams: the account system would take the payment.
func TransferValidation(fails Fails) sdk.Handler {
	return step("transfer-validation-ams", "partyLookupFailed", "payeeLookup", fails)
}
