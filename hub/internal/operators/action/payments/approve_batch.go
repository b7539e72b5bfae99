package payments

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// BatchApproval is the request of [Kinds.ApproveBatch] and [Kinds.ApproveNewRows].
type BatchApproval struct {
	Reason string `json:"reason"`
	Batch  string `json:"-"`
	// LeaveOut has the numbers of the rows that are not paid.
	LeaveOut []int `json:"leaveOut"`
}

// ApproveBatch pays a batch that is held.
func (k *Kinds) ApproveBatch() action.Kind[BatchApproval] {
	return action.Kind[BatchApproval]{
		Rules: action.Rules{
			Name: contract.ActionApproveBatch, Needs: auth.Money, Approval: action.IfListed, Restore: action.WithItsPayment, Moves: action.Money,
			HasRows: true,
		},
		Plan:      k.planBatchApproval,
		Effect:    k.batchApprovalEffect,
		Price:     k.priceBatch,
		Run:       k.approveBatch,
		Submitted: k.recordBatchApproval,
	}
}

// ApproveNewRows pays a batch that is held, without the rows that another batch has paid.
func (k *Kinds) ApproveNewRows() action.Kind[BatchApproval] {
	kind := k.ApproveBatch()
	kind.Name, kind.ListedWith = contract.ActionApproveNewRows, contract.ActionApproveBatch
	return kind
}

func (k *Kinds) planBatchApproval(ctx context.Context, _ action.Caller, r BatchApproval) (action.Plan, error) {
	s, err := k.FindBatch(ctx, r.Batch)
	plan := action.Plan{Reason: r.Reason, Approval: s.Draft, Targets: []contract.ActionTarget{{Tenant: s.PayerFSP, Batch: s.BatchID}}}
	plan.Details.LeaveOut = slices.Compact(slices.Sorted(slices.Values(r.LeaveOut)))
	return plan, err
}

func (k *Kinds) batchApprovalEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	target := a.Targets[0]
	s, err := batch.Find(ctx, k.Engine, nil, target.Tenant, target.Batch)
	if err != nil {
		return action.Effect{}, err
	}
	if err := k.leaveOut(ctx, &s, a.LeaveOut); err != nil {
		return action.Effect{}, err
	}
	var e action.Effect
	var totals []string
	for _, sum := range s.Amounts {
		totals = append(totals, sum.TotalAmount+" "+sum.Currency)
		e.Movements = append(e.Movements, contract.EffectMovement{
			From:   contract.EffectParty{Role: string(payment.RolePayer), Tenant: target.Tenant},
			To:     contract.EffectParty{Role: string(payment.RolePayee)},
			Amount: contract.Amount{Value: sum.TotalAmount, Currency: sum.Currency},
		})
	}
	duplicates := "also those"
	isCallersRetry := s.RetryOf != "" && !s.Draft
	if a.Kind == contract.ActionApproveNewRows || isCallersRetry {
		duplicates = "except those"
	}
	e.Sentence = fmt.Sprintf("the rows (%d, for %s) are paid, %s that another batch has paid", s.Total, strings.Join(totals, ", "), duplicates)
	if s.ExecuteAt != 0 {
		e.Sentence += "; they start at " + time.UnixMilli(s.ExecuteAt).UTC().Format(time.RFC3339)
	}
	if s.RowsAtRisk > 0 {
		e.Warn(contract.EffectWarning{Code: "rows-at-risk", Count: s.RowsAtRisk}, "; %d of them may be paid twice, because the provider has "+
			"not confirmed the rejection of the earlier attempt or has returned only a part of it, or two rails have paid it", s.RowsAtRisk)
	}
	if s.Status != batch.Held {
		e.Obstacle, e.Failure = "the batch is "+s.Status+", and waits for no approval", contract.Fact{Code: "batch-decided"}
	}
	return e, nil
}

// leaveOut takes some rows, in ascending order, out of the totals of a held batch.
func (k *Kinds) leaveOut(ctx context.Context, s *batch.Summary, numbers []int) error {
	if len(numbers) == 0 || s.Status != batch.Held {
		return nil
	}
	order, _, err := batch.Submitted(ctx, k.Engine, s.PayerFSP, s.BatchID)
	if err != nil {
		return err
	}
	rows, err := batch.ReadRows(ctx, k.Engine, s.PayerFSP, order)
	if err != nil {
		return err
	}
	rows = slices.DeleteFunc(rows, func(row contract.BatchRow) bool { return batch.Decision{LeaveOut: numbers}.LeavesOut(row.Row) })
	switch {
	case len(rows)+len(numbers) != s.Total:
		return action.Invalid("leaveOut must have only the numbers of rows of the batch")
	case len(rows) == 0:
		return action.Conflict("reject the batch", "leaveOut has every row").Coded("no-row-left")
	}
	s.Total = len(rows)
	totals := map[money.Currency]int64{} // The file's totals did not overflow.
	for _, row := range rows {
		totals[batch.AmountOf(row).Currency] += batch.AmountOf(row).Minor
	}
	for i, sum := range s.Amounts {
		currency := money.Currency(sum.Currency)
		s.Amounts[i].TotalAmount = money.Amount{Minor: totals[currency], Currency: currency}.Decimal()
	}
	return nil
}

func decisionOf(a contract.OperatorAction) batch.Decision {
	return batch.Decision{
		Approved: true, By: a.By, NewRowsOnly: a.Kind == contract.ActionApproveNewRows, LeaveOut: a.LeaveOut, Checked: a.Approval,
	}
}

// approveBatch starts a batch that is held.
func (k *Kinds) approveBatch(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	switch err := batch.Decide(ctx, k.Engine, t.Tenant, t.Batch, decisionOf(a)); {
	case errors.Is(err, sdk.ErrNotFound):
		return action.Gone(action.Failed("the tenant has no such batch pending approval").Stating(contract.Fact{Code: "batch-decided"})), nil
	case errors.Is(err, sdk.ErrKeyReused):
		return action.Failed("another decision on the batch was made in the meantime").Stating(contract.Fact{Code: "batch-decided"}), nil
	case err != nil:
		return contract.ActionItem{}, err
	}
	return action.Succeeded("the batch is being paid").Stating(contract.Fact{Code: "batch-started"}), nil
}

// recordBatchApproval lets the rejection of a batch end an action that waits to approve it.
func (k *Kinds) recordBatchApproval(ctx context.Context, a contract.OperatorAction) error {
	if !a.Approval {
		return nil
	}
	for _, t := range a.Targets {
		if err := batch.RecordApproval(ctx, k.Engine, t.Tenant, t.Batch, a.ID); err != nil {
			return err
		}
	}
	return nil
}
