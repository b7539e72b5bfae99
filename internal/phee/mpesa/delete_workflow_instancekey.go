package mpesa

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// DeleteWorkflowInstanceKey serves delete-workflow-instancekey, where the original forgets whose instance a push is. The engine keeps
// that, and keeps it on purpose for as long as it keeps keys: a callback that comes after the flow's end must find the payment.
func DeleteWorkflowInstanceKey() sdk.Handler {
	return sdk.Handle("delete-workflow-instancekey", func(context.Context, sdk.Job[struct{}]) sdk.Outcome[shape.Variables] {
		return sdk.Done(shape.Variables{})
	})
}
