package backoffice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/internal/auth"
)

// approveBatch starts a batch that is held.
func (a *API) approveBatch(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	decision := batch.Decision{Approved: true, By: action.By, NewRowsOnly: action.Kind == contract.ActionApproveNewRows}
	decision.Checked = action.Approval
	switch err := batch.Decide(ctx, a.engine, t.Tenant, t.Batch, decision); {
	case errors.Is(err, sdk.ErrNotFound):
		return absent(failed("the tenant has no such batch pending approval")), nil
	case errors.Is(err, sdk.ErrKeyReused):
		return failed("another decision on the batch was made in the meantime"), nil
	case err != nil:
		return contract.ActionItem{}, err
	}
	return succeeded("the batch is being paid"), nil
}

// recordBatchApproval lets the rejection of a batch end an action that waits to approve it. It ignores any other action.
func (a *API) recordBatchApproval(ctx context.Context, action contract.OperatorAction) error {
	approvesBatch := action.Kind == contract.ActionApproveBatch || action.Kind == contract.ActionApproveNewRows
	if !approvesBatch || !action.Approval {
		return nil
	}
	for _, t := range action.Targets {
		if err := batch.RecordApproval(ctx, a.engine, t.Tenant, t.Batch, action.ID); err != nil {
			return err
		}
	}
	return nil
}

// approve serves POST /api/v1/batches/{batchId}/approve and /approve-new-rows.
func (a *payrollAPI) approve(kind contract.ActionKind) func(*request) (any, error) {
	return func(r *request) (any, error) {
		var body why
		if err := r.read(&body); err != nil {
			return nil, err
		}
		s, err := a.find(r)
		if err != nil {
			return nil, err
		}
		return a.perform(r, plan{
			kind: kind, reason: body.Reason, approval: s.Draft, targets: []contract.ActionTarget{{Tenant: s.PayerFSP, Batch: s.BatchID}},
			effect: effectOfApproval(kind, s),
		})
	}
}

func effectOfApproval(kind contract.ActionKind, s batch.Summary) string {
	var totals []string
	for _, sum := range s.Amounts {
		totals = append(totals, sum.TotalAmount+" "+sum.Currency)
	}
	duplicates := "also those"
	if kind == contract.ActionApproveNewRows || s.RetryOf != "" && !s.Draft {
		duplicates = "except those"
	}
	effect := fmt.Sprintf("the rows (%d, for %s) are paid, %s that another batch has paid", s.Total, strings.Join(totals, ", "), duplicates)
	if s.ExecuteAt != 0 {
		effect += "; they start at " + time.UnixMilli(s.ExecuteAt).UTC().Format(time.RFC3339)
	}
	if s.RowsAtRisk > 0 {
		effect += fmt.Sprintf("; %d of them may be paid twice, because the provider has not confirmed the rejection of the earlier "+
			"attempt or has returned only a part of it", s.RowsAtRisk)
	}
	return effect
}

// reject serves POST /api/v1/batches/{batchId}/reject. One operator may stop a payment, so it is no action.
func (a *payrollAPI) reject(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	s, err := a.find(r)
	if err != nil {
		return nil, err
	}
	err = batch.Decide(r.Context(), a.engine, s.PayerFSP, s.BatchID, batch.Decision{By: r.actor})
	if errors.Is(err, sdk.ErrKeyReused) || errors.Is(err, sdk.ErrNotFound) {
		return nil, refuse(http.StatusConflict, "cancel it to stop the remaining rows", "the batch has started or was approved")
	}
	if err != nil {
		return nil, err
	}
	auth.NoteEffect(r.Context(), "batch %s is rejected", s.BatchID)
	return a.find(r)
}
