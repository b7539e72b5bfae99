package channel

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// SendPayeeSuccess serves send-payee-success-to-channel: the payee has the money. The original publishes a failure here.
func SendPayeeSuccess(inbox shape.Inbox) sdk.Handler {
	return payee("send-payee-success-to-channel", inbox, func() shape.Variables {
		return shape.Variables{
			shape.VarTransferFailed: false, shape.VarTransactionFailed: false, shape.VarTransferState: shape.StateCommitted,
			contract.VarCredit: contract.Result{Outcome: contract.Done, Source: contract.ChannelPeer},
		}
	})
}
