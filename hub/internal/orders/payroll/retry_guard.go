package payroll

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
)

// checkOwnBatch keeps a payment client from redirecting a row that two users have approved, or paying one that they have cancelled.
// Every earlier attempt counts, because the client may have retried the row before the guard was on.
func (s *Service) checkOwnBatch(ctx context.Context, r batch.Retry, last contract.BatchOrder) error {
	if !s.deps.GuardsPayrolls || r.Order.Draft {
		return nil
	}
	denial := fmt.Errorf("two users have approved this batch, so it needs an operator's retry with an approver: %w", batch.ErrNotRetryable)
	if last.Draft {
		return denial
	}
	if last.Retry == nil {
		return nil
	}
	for _, id := range last.Retry.Of {
		earlier, _, err := batch.Submitted(ctx, s.deps.Engine, r.Tenant, id)
		if earlier.Draft || errors.Is(err, sdk.ErrNotFound) { // one that has expired may have been a draft
			return denial
		}
		if err != nil {
			return err
		}
	}
	return nil
}
