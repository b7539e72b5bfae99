package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
)

// PayerBlockFunds serves mockPayerBlockFunds: the payer's money is held.
func PayerBlockFunds(fails Fails) sdk.Handler {
	return step("mockPayerBlockFunds", "transferPrepareFailed", "hold", fails)
}
