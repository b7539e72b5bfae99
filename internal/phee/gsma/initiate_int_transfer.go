package gsma

import "github.com/payhub/payhub/connectors/sdk"

// InitiateIntTransfer serves initiateIntTransfer: as initiateTransfer, of the transaction type inttransfer.
func InitiateIntTransfer(c Connector) sdk.Handler {
	return c.sending("initiateIntTransfer", "inttransfer")
}
