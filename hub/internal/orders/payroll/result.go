package payroll

import (
	"context"
	"slices"
	"strconv"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
)

// ResultColumns are those of a result file: the row as it was accepted, and then what has become of it.
var ResultColumns = []string{
	"row", "request_id", "payer_identifier_type", "payer_identifier", "payee_identifier_type", "payee_identifier", "payee_dfsp_id",
	"amount", "currency", "note", "status", "error_code", "reason", "transaction_id", "completed_at",
}

// Outcome is what has become of a row. The zero value is that of a row without a payment.
type Outcome struct{ State, Code, Reason, PaymentID, CompletedAt string }

// ResultRow is a row of a result file.
type ResultRow struct {
	contract.BatchRow
	// PaymentID is the id that the row's payment has, or would have.
	PaymentID string
	// Skipped is true for a row that was not approved. LeftOut is true if an operator has named it; any other is a duplicate.
	Skipped, LeftOut bool
}

// Cells returns the values of [ResultColumns].
func (r ResultRow) Cells(o Outcome) []string {
	switch {
	case r.LeftOut:
		o = Outcome{State: "SKIPPED", Reason: "an operator has left it out"}
	case r.Skipped:
		o = Outcome{State: "SKIPPED", Reason: "a recent batch has the same payer, payee and amount"}
	case o.State == "":
		o.State = "NOT_STARTED"
	}
	return []string{
		strconv.Itoa(r.Row), r.RequestID, r.Payer.Type, r.Payer.ID, r.Payee.Type, r.Payee.ID, r.PayeeTenant,
		r.Amount.Value, r.Amount.Currency, r.Note, o.State, o.Code, o.Reason, o.PaymentID, o.CompletedAt,
	}
}

// EachResultPart visits all rows that were submitted with a batch, in the order of the file and one part at a time.
func EachResultPart(
	ctx context.Context, engine batch.Engine, tenant string, order contract.BatchOrder, visit func([]ResultRow) error,
) error {
	var approved []int
	for part := 0; part*contract.BatchPart < order.Payments; part++ {
		numbers, err := batch.RowNumbers(ctx, engine, tenant, order, part)
		if err != nil {
			return err
		}
		approved = append(approved, numbers...)
	}
	var decision batch.Decision
	if order.Submitted != nil {
		var err error
		if decision, err = batch.DecisionOn(ctx, engine, tenant, order.ID); err != nil {
			return err
		}
	}
	submitted := order.AsSubmitted()
	for part := 0; part*contract.BatchPart < submitted.Payments; part++ {
		stored, err := batch.Part(ctx, engine, tenant, submitted, part)
		if err != nil {
			return err
		}
		rows := make([]ResultRow, len(stored))
		for i, row := range stored {
			_, isApproved := slices.BinarySearch(approved, row.Row)
			rows[i] = ResultRow{BatchRow: row, PaymentID: batch.PaymentKey(tenant, order.ID, row.Row).Key, Skipped: !isApproved}
			rows[i].LeftOut = decision.LeavesOut(row.Row)
		}
		if err := visit(rows); err != nil {
			return err
		}
	}
	return nil
}

// PaymentIDs returns those of the rows that were not skipped.
func PaymentIDs(rows []ResultRow) (ids []string) {
	for _, row := range rows {
		if !row.Skipped {
			ids = append(ids, row.PaymentID)
		}
	}
	return ids
}
