package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
)

// TransferClearing serves transfer-clearing-ams: the account system has settled the payment.
func TransferClearing(fails Fails) sdk.Handler {
	return step("transfer-clearing-ams", "transferSettlementFailed", "book", fails)
}
