package gsma

import "github.com/payhub/payhub/connectors/sdk"

// InitiatePayeeDeposit serves initiatePayeeDeposit: as initiateTransfer, of the transaction type deposit.
func InitiatePayeeDeposit(c Connector) sdk.Handler {
	return c.sending("initiatePayeeDeposit", "deposit")
}
