package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
)

// PayeeAccountStatus serves mockPayeeAccountStatus: the payee's account takes transactions.
func PayeeAccountStatus(fails Fails) sdk.Handler {
	return step("mockPayeeAccountStatus", "partyLookupFailed", "payeeLookup", fails)
}
