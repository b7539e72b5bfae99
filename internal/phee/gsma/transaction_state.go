package gsma

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// TransactionState serves transactionState: ask the provider what became of the transfer, by its own correlation id where it gave
// one. A final answer goes to the flow as transferResponse; anything else leaves it waiting.
func TransactionState(c Connector) sdk.Handler {
	do := func(ctx context.Context, j sdk.Job[transferring]) sdk.Outcome[shape.Variables] {
		t := j.Variables
		p, err := c.provider(t.Tenant)
		if err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		if _, err := c.tell(ctx, t.Tenant, t.TransactionID, c.transfer(p, t.Tenant, t.TransactionID).Query(ctx, t.ServerID)); err != nil {
			return sdk.NotSent[shape.Variables](err)
		}
		return sdk.Done(shape.Variables{"paymentTransferRetry": t.Retries + 1})
	}
	return sdk.HandleWith("transactionState", sdk.Handling[transferring, shape.Variables]{Do: do, Calls: transferring.Institution})
}
