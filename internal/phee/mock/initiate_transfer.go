package mock

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// InitiateTransfer serves mockInitiateTransfer: the transfer is sent, and answered at once by the message mockTransferResponse.
func InitiateTransfer(inbox shape.Inbox, fails Fails) sdk.Handler {
	return sending("mockInitiateTransfer", inbox, fails)
}
