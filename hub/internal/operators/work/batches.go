package work

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
)

// batches are the drafts and the possible duplicates that are held.
func batches(d Dependencies) source {
	return source{kind: kindBatches, list: fromAll(func(ctx context.Context, q query) (items []Item, err error) {
		for page := (ops.Page{}); ; {
			held, err := d.HeldBatches(q.scope(ctx), page)
			for _, b := range held.Items {
				items = append(items, batchItem(b))
			}
			if page.After = held.Next; err != nil || held.Next == "" {
				return items, err
			}
		}
	})}
}

func batchItem(b batch.Summary) Item {
	item := Item{
		key: b.BatchID, Tenant: b.PayerFSP, Since: b.CreatedAt, Cause: "draft", About: Subject{Batch: b.BatchID},
		Facts: Facts{Rows: cmp.Or(b.DuplicateRows, b.Total), TotalRows: b.Total, Personal: Personal{File: b.File}},
	}
	for _, sum := range b.Amounts {
		item.addAmount(sum.TotalAmount, sum.Currency)
	}
	if b.PossibleDuplicateOf != "" || b.DuplicateRows > 0 {
		item.Cause = "duplicate"
		item.propose(post("approve-new-rows", "Pay only its new rows", nil, "/api/v1/batches/{id}/approve-new-rows", b.BatchID))
		item.favour("approve-new-rows")
	} else {
		item.favour("approve-batch")
	}
	reject := post("reject-batch", "Reject it", nil, "/api/v1/batches/{id}/reject", b.BatchID)
	reject.Effect = "no row is paid"
	item.propose(post("approve-batch", "Pay all its rows", nil, "/api/v1/batches/{id}/approve", b.BatchID), reject)
	return item
}
