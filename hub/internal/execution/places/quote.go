package places

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
)

// Quote implements rail.Quoter, for a rail whose capabilities say that it is one.
func (c *Configured) Quote(ctx context.Context, op rail.Operation) (rail.Quote, rail.Result) {
	quoter, quotes := c.Rail.(rail.Quoter)
	if !quotes {
		return rail.Quote{}, rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: "the rail declares quotes and has none"}
	}
	return quoter.Quote(ctx, op)
}

// Decline implements rail.Quoter.
func (c *Configured) Decline(ctx context.Context, op rail.Operation, why contract.Code) {
	if quoter, quotes := c.Rail.(rail.Quoter); quotes {
		quoter.Decline(ctx, op, why)
	}
}

// QuoteCharge implements rail.ChargeQuoter, for a rail whose capabilities say that it is one.
func (c *Configured) QuoteCharge(ctx context.Context, op rail.Operation) rail.Result {
	quoter, quotes := c.Rail.(rail.ChargeQuoter)
	if !quotes {
		return executor.NoChargeQuote
	}
	return quoter.QuoteCharge(ctx, op)
}
