package backoffice

import (
	"context"
	"encoding/csv"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
	"github.com/payhub/payhub/internal/ops"
)

// batchResult is the file of a batch with the state of each row: the rows from the log, the states from the operations store.
func (a *batchAPI) batchResult(ctx context.Context, b *ops.Batch) (any, error) {
	ctx = context.WithoutCancel(ctx) // each part has its time; the writer notices when the caller goes
	_, err := batch.Part(ctx, a.engine, b.Tenant, b.Order.AsSubmitted(), 0)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, refuse(http.StatusGone, "its payments are in GET /api/v1/transfers.csv?batchId=…", "the rows of this batch have expired; they are kept for engine.idempotency.retention")
	}
	if err != nil {
		return nil, err
	}
	return document{csvType, func(w io.Writer) error { return a.writeResult(ctx, w, b) }}, nil
}

// writeResult writes part after part.
func (a *batchAPI) writeResult(ctx context.Context, w io.Writer, b *ops.Batch) error {
	out := csv.NewWriter(w)
	if err := out.Write(payroll.ResultColumns); err != nil {
		return err
	}
	return payroll.EachResultPart(ctx, a.engine, b.Tenant, b.Order, func(rows []payroll.ResultRow) error {
		payments, err := rowPayments(ctx, a.store, payroll.PaymentIDs(rows))
		if err != nil {
			return err
		}
		for _, row := range rows {
			if err := out.Write(a.harmless(ctx, payroll.ResultColumns, row.Cells(rowOutcome(payments[row.PaymentID])))); err != nil {
				return err
			}
		}
		out.Flush()
		return out.Error()
	})
}

// rowPayments returns the payments of some rows, by their ids.
func rowPayments(ctx context.Context, store *ops.Store, ids []string) (map[string]ops.Transfer, error) {
	payments, err := ops.NewBatches(store).Payments(ctx, ids)
	if err != nil {
		return nil, err
	}
	transfers := slices.Collect(maps.Values(payments))
	if err := addSequels(ctx, store, pointersTo(transfers)...); err != nil {
		return nil, err
	}
	for _, t := range transfers {
		payments[t.TransactionID] = t
	}
	return payments, nil
}

func rowOutcome(t ops.Transfer) payroll.Outcome {
	return payroll.Outcome{
		State: t.State, Code: t.Details.Code, Reason: ops.ReasonOf(&t), PaymentID: t.TransactionID, CompletedAt: timeOf(t.CompletedAt()),
	}
}
