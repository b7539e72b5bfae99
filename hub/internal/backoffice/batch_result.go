package backoffice

import (
	"context"
	"encoding/csv"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/ops"
)

// resultColumns are those of the file that was sent, as far as they count, and what became of each row.
var resultColumns = []string{
	"row", "request_id", "payer_identifier_type", "payer_identifier", "payee_identifier_type", "payee_identifier", "payee_dfsp_id", "amount", "currency", "note",
	"status", "error_code", "reason", "transaction_id", "completed_at",
}

// notStarted is the status of a row whose payment the store does not know (yet).
const notStarted = "NOT_STARTED"

// skippedRow is the result of a duplicate that the approver has left out.
var skippedRow = ops.Transfer{State: "SKIPPED", Reason: "a recent batch has the same payer, payee and amount"}

// batchResult is the file of a batch with the state of each row: the rows from the log, the states from the operations store.
func (a *batchAPI) batchResult(ctx context.Context, b *ops.Batch) (any, error) {
	if a.engine == nil {
		return nil, refuse(http.StatusNotImplemented, "use a node that reaches the engine", "the rows of a batch are in the engine's log")
	}
	ctx = context.WithoutCancel(ctx) // each part has its time; the writer notices when the caller goes
	first, err := batch.Part(ctx, a.engine, b.Tenant, b.Order.AsSubmitted(), 0)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, refuse(http.StatusGone, "its payments are in GET /api/v1/transfers.csv?batchId=…", "the rows of this batch have expired; they are kept for engine.idempotency.retention")
	}
	if err != nil {
		return nil, err
	}
	return document{csvType, func(w io.Writer) error { return a.writeResult(ctx, w, b, first) }}, nil
}

// writeResult writes part after part.
func (a *batchAPI) writeResult(ctx context.Context, w io.Writer, b *ops.Batch, rows []contract.BatchRow) error {
	var approved []int
	for part := 0; part*contract.BatchPart < b.Order.Payments; part++ {
		numbers, err := batch.RowNumbers(ctx, a.engine, b.Tenant, b.Order, part)
		if err != nil {
			return err
		}
		approved = append(approved, numbers...)
	}
	out := csv.NewWriter(w)
	if err := out.Write(resultColumns); err != nil {
		return err
	}
	for part := 1; ; part++ {
		ids := make([]string, len(rows))
		for i, row := range rows {
			ids[i] = batch.PaymentKey(b.Tenant, b.Order.ID, row.Row).Key
		}
		payments, err := rowPayments(ctx, a.store, ids)
		if err != nil {
			return err
		}
		for i, row := range rows {
			if _, found := slices.BinarySearch(approved, row.Row); !found {
				payments[ids[i]] = skippedRow
			}
			if err := out.Write(a.harmless(ctx, resultColumns, resultRow(row, payments[ids[i]]))); err != nil {
				return err
			}
		}
		if out.Flush(); out.Error() != nil || part*contract.BatchPart >= b.Order.AsSubmitted().Payments {
			return out.Error()
		}
		if rows, err = batch.Part(ctx, a.engine, b.Tenant, b.Order.AsSubmitted(), part); err != nil {
			return err
		}
	}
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

func resultRow(row contract.BatchRow, t ops.Transfer) []string {
	status := notStarted
	if t.State != "" {
		status = t.State
	}
	return []string{
		strconv.Itoa(row.Row), row.RequestID, row.Payer.Type, row.Payer.ID, row.Payee.Type, row.Payee.ID, row.PayeeTenant, row.Amount.Value, row.Amount.Currency, row.Note,
		status, t.Details.Code, ops.ReasonOf(&t), t.TransactionID, timeOf(t.CompletedAt()),
	}
}
