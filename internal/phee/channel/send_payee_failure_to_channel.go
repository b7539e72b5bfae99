package channel

import (
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
)

// SendPayeeFailure serves send-payee-failure-to-channel: the payee did not get the money. The original publishes COMMITTED here.
func SendPayeeFailure(inbox shape.Inbox) sdk.Handler {
	return payee("send-payee-failure-to-channel", inbox, func() shape.Variables {
		result := contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Source: contract.ChannelPeer, Reason: "the payee's DFSP rejected the transfer"}
		return shape.Variables{
			shape.VarTransferFailed: true, shape.VarTransactionFailed: true, shape.VarTransferState: shape.StateAborted,
			contract.VarCredit: result, shape.VarError: shape.Refusal(result, shape.PayeeSide),
		}
	})
}
