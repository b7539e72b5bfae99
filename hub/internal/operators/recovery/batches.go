package recovery

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
)

// recoverBatchRecords stores the rows, the held batches and the decisions on them again.
func (r *run) recoverBatchRecords(ctx context.Context) error {
	filter := ops.InstanceFilter{ProcessID: flows.BatchPart, Started: r.period()}
	return eachItem(ctx, r.old.Instances, filter, func(i ops.Instance) error {
		variables, err := r.variablesOf(ctx, i)
		if err == nil {
			err = batch.RecoverRecord(ctx, r.engine, variables)
		}
		if errors.Is(err, sdk.ErrKeyReused) {
			r.Failed = append(r.Failed, Item{TransactionID: fmt.Sprint("instance ", i.Key), Error: "a held batch differs now: " + err.Error()})
			return nil
		}
		return err
	})
}

// recoverBatches recreates the batches that started after the backup. They find the payments of their rows, and pay the other rows
// unless they were cancelled.
func (r *run) recoverBatches(ctx context.Context) error {
	lost := map[int64]bool{}
	err := eachItem(ctx, r.old.Instances, ops.InstanceFilter{ProcessID: flows.Batch, Started: r.period()}, func(i ops.Instance) error {
		lost[i.Key] = true
		return nil
	})
	if err != nil || len(lost) == 0 {
		return err
	}
	// The list has the time of the upload, and a held batch starts later.
	return eachItem(ctx, ops.NewBatches(r.old).List, ops.BatchFilter{}, func(b ops.Batch) error {
		if !lost[b.InstanceKey] {
			return nil
		}
		cancelled := b.State == ops.BatchCancelled
		view, created, err := batch.Recover(ctx, r.engine, b.Tenant, b.Order, cancelled)
		if errors.Is(err, sdk.ErrNotFound) { // an earlier release has stored its rows, and only its caller can send them again
			r.LostBatches = append(r.LostBatches, Item{
				TransactionID: b.Order.ID, Tenant: b.Tenant, CorrelationID: b.Order.CorrelationID, State: string(b.State),
				Error: "the rows of this batch were not recorded; it finds its payments if its caller repeats it",
			})
			return nil
		}
		if created {
			r.Batches++
		}
		if err != nil || !cancelled {
			return err
		}
		return r.cancel(ctx, view)
	})
}

// noteRows keeps the rows that have changed after their end, and the payments that were refunded, which may be rows.
func (r *run) noteRows(page []ops.Transfer) {
	for _, t := range page {
		p := t.Payment
		hasChanged := len(p.Returns) > 0 || p.History.Reopened > 0
		if p.Terms.BatchID != "" && hasChanged {
			r.changedRows = append(r.changedRows, contract.EndedPayment{Tenant: p.Terms.Tenant, TransactionID: t.TransactionID})
		}
		if p.Terms.Refund != nil && p.Terms.Refund.Leg == "" {
			r.refunded = append(r.refunded, contract.EndedPayment{Tenant: p.Terms.Refund.Tenant, TransactionID: p.Terms.RefundOf})
		}
	}
}

// recoverRowMarks marks those rows in their batches again. A batch reads no other row after it has ended, so it would show a returned
// wage as paid.
func (r *run) recoverRowMarks(ctx context.Context) error {
	for _, row := range r.changedRows {
		if err := batch.RecordChange(ctx, r.engine, row); err != nil {
			return err
		}
	}
	for _, row := range r.refunded {
		if err := batch.RecordRefund(ctx, r.engine, row); err != nil {
			return err
		}
	}
	return nil
}
