package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
)

// PayeeLookup serves mockPayeeLookup: the payee is known.
func PayeeLookup(fails Fails) sdk.Handler {
	return step("mockPayeeLookup", "partyLookupFailed", "payeeLookup", fails)
}
