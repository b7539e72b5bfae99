package breaks

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// StatementOrder is the request of [Kinds.WithdrawStatement] and [Kinds.AcceptStatement]. Run is the reconciliation of the statement.
type StatementOrder struct {
	Reason string `json:"reason"`
	Run    string `json:"-"`
}

// WithdrawStatement stops a statement from counting, and reconciles its day again.
func (k *Kinds) WithdrawStatement() action.Kind[StatementOrder] {
	return action.Kind[StatementOrder]{
		Rules: action.Rules{
			Name: contract.ActionWithdrawStatement, Needs: auth.Money, Approval: action.IfListed, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan:   k.planWithdrawal,
		Effect: k.withdrawalEffect,
		Run:    k.changeStatement,
	}
}

func (k *Kinds) runOf(ctx context.Context, id string) (ops.Reconciliation, error) {
	run, err := ops.NewReconciliations(k.Store).Get(ctx, id)
	if err == nil && k.Reconciler == nil {
		err = ErrCannotReconcile
	}
	return run, err
}

func (k *Kinds) planWithdrawal(ctx context.Context, _ action.Caller, r StatementOrder) (action.Plan, error) {
	run, err := k.runOf(ctx, r.Run)
	if err != nil {
		return action.Plan{}, err
	}
	statement, err := reconcile.PlanWithdrawal(ctx, k.Reconciler, run)
	if errors.As(err, new(reconcile.InvalidError)) {
		err = action.Conflict("see payhub statement list", "the statement cannot be withdrawn: %v", err)
	}
	return action.Plan{
		Reason: r.Reason, Targets: []contract.ActionTarget{{Tenant: run.Tenant, Day: run.Date, Statement: &statement}},
		Approval: statement.OpenBreaks > 0 && k.Reconciler.DismissalsNeedApproval,
	}, err
}

func (k *Kinds) withdrawalEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	now, err := k.planWithdrawal(ctx, action.Caller{}, StatementOrder{Run: a.Targets[0].Statement.Run})
	if err != nil {
		return action.Effect{}, err
	}
	target := now.Targets[0]
	e := action.Describe("no money moves: the statement's rows and balances no longer count, and %s is reconciled again", target.Day)
	if open := target.Statement.OpenBreaks; open > 0 {
		e.Warn(contract.EffectWarning{Code: "open-breaks", Count: open},
			"; its open breaks (%d) are cleared, unless another statement has them too", open)
	}
	return e, nil
}

// changeStatement accepts or withdraws a statement. All targets of the action share one run.
func (k *Kinds) changeStatement(ctx context.Context, a contract.OperatorAction, _ contract.ActionTarget) (contract.ActionItem, error) {
	for _, t := range a.Targets {
		if t.Statement == nil {
			return action.Failed("the action names no statement"), nil
		}
	}
	if k.Reconciler == nil {
		return contract.ActionItem{}, status.Error(codes.Unavailable, "this node cannot reconcile")
	}
	run, err := reconcile.CarryOut(ctx, k.Reconciler, a)
	switch {
	case errors.As(err, new(reconcile.InvalidError)):
		return action.Failed("nothing has changed: %v", err), nil
	case errors.Is(err, ops.ErrNotFound):
		return action.Failed("nothing has changed: the store no longer has the file, so send it again"), nil
	case err != nil:
		return contract.ActionItem{}, action.Retry(err)
	case run.Result == nil:
		return action.Failed("nothing has changed: %s", run.Error), nil
	case run.Statement != nil:
		return action.Succeeded("the statement is accepted, and the day's reconciliation is %s (run %s)", run.State, run.ID), nil
	}
	return action.Succeeded("the statement is withdrawn, and the day's reconciliation is %s", run.State), nil
}
