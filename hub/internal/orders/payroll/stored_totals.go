package payroll

import (
	"context"
	"log/slog"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
)

// StoredTotals reads a batch's totals from the operations store. While that is unavailable, they come from the engine.
func StoredTotals(store *ops.Store, log *slog.Logger) batch.Now {
	return func(ctx context.Context, id string) (sums []contract.BatchSum) {
		found, err := ops.NewBatches(store).List(ctx, ops.BatchFilter{ID: id}, ops.Page{Limit: 1})
		for _, b := range found.Items {
			sums, err = batch.Add(b.Sums, func(s ops.BatchSum) contract.BatchSum { return s.BatchSum })
		}
		if err != nil {
			log.Warn("the operations store could not be read for a batch's totals", "batch", id, "error", err)
		}
		return sums
	}
}
