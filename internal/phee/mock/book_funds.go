package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
)

// BookFunds serves mockBookFunds: the hold is booked.
func BookFunds(fails Fails) sdk.Handler {
	return step("mockBookFunds", "transferCreateFailed", "book", fails)
}
