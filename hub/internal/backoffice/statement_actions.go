package backoffice

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/reconcile"
	"github.com/payhub/payhub/hub/ops"
)

// planFor reads the request of an action on the statement of a run.
func (a *reconciliationAPI) planFor(r *request) (plan, ops.Reconciliation, error) {
	var body why
	if err := r.read(&body); err != nil {
		return plan{}, ops.Reconciliation{}, err
	}
	run, err := a.reconciliation(r)
	if err == nil && a.reconciler == nil {
		err = cannotReconcile()
	}
	return plan{kind: contract.ActionWithdrawStatement, reason: body.Reason}, run, err
}

// withdrawStatement serves POST /api/v1/reconciliations/{id}/withdraw.
func (a *reconciliationAPI) withdrawStatement(r *request) (any, error) {
	p, run, err := a.planFor(r)
	if err != nil {
		return nil, err
	}
	target, err := reconcile.PlanWithdrawal(r.Context(), a.reconciler, run)
	if errors.As(err, new(reconcile.InvalidError)) {
		obstacle := refuse(http.StatusConflict, "see payhub statement list", "the statement cannot be withdrawn: %v", err)
		if !run.Withdrawn {
			return nil, obstacle
		}
		p.check, err = func(context.Context) error { return obstacle }, nil // the request may repeat the one that has withdrawn it
	}
	if err != nil {
		return nil, err
	}
	p.targets = []contract.ActionTarget{{Tenant: run.Tenant, Day: run.Date, Statement: &target}}
	p.approval = target.OpenBreaks > 0 && a.reconciler.DismissalsNeedApproval
	p.effect = fmt.Sprintf("no money moves: the statement's rows and balances no longer count, and %s is reconciled again", run.Date)
	if target.OpenBreaks > 0 {
		p.effect += fmt.Sprintf("; its open breaks (%d) are cleared, unless another statement has them too", target.OpenBreaks)
	}
	return a.perform(r, p)
}

// acceptStatement serves POST /api/v1/reconciliations/{id}/accept, for a run whose statement is held for an approval. Only its uploader
// may request that, so the uploader is never the approver.
func (a *reconciliationAPI) acceptStatement(r *request) (any, error) {
	p, run, err := a.planFor(r)
	switch {
	case err != nil:
		return nil, err
	case run.Held == nil || run.Held.Statement == nil:
		return nil, refuse(http.StatusConflict, "see payhub statement list", "the run waits for no approval")
	case !run.Held.FromRail && run.By != r.actor:
		return nil, refuse(http.StatusConflict, "send the file yourself", "only %s, who has uploaded the file, can request its approval", run.By)
	}
	p.kind, p.approval = contract.ActionAcceptStatement, true
	if stored := run.Held.AcceptedAs; stored != "" {
		obstacle := refuse(http.StatusConflict, "see payhub statement list", "the statement is already accepted, as the run %s", stored)
		if id, _ := r.actionID(); stored != reconcile.AcceptedRun(id) { // otherwise the request repeats the one that has accepted it
			return nil, obstacle
		}
		p.check = func(context.Context) error { return obstacle }
	}
	held := contract.StatementTarget{Run: run.ID, Name: run.Statement.Name, Held: run.Held.Statement}
	open := 0
	for _, target := range append([]contract.StatementTarget{held}, run.Held.Replaces...) {
		open += target.OpenBreaks
		p.targets = append(p.targets, contract.ActionTarget{Tenant: run.Tenant, Day: run.Date, Statement: &target})
	}
	p.effect = fmt.Sprintf("no money moves: the statement counts as the provider's own, and %s is reconciled with it", run.Date)
	if len(run.Held.Replaces) > 0 {
		p.effect += fmt.Sprintf("; it replaces the earlier statement, whose open breaks (%d) are cleared where it agrees", open)
	}
	return a.perform(r, p)
}

// carryOut accepts or withdraws a statement. All targets of the action share one run.
func (a *reconciliationAPI) carryOut(ctx context.Context, action contract.OperatorAction) (contract.ActionItem, error) {
	for _, t := range action.Targets {
		if t.Statement == nil {
			return failed("the action names no statement"), nil
		}
	}
	if a.reconciler == nil {
		return contract.ActionItem{}, status.Error(codes.Unavailable, "this node cannot reconcile")
	}
	run, err := reconcile.CarryOut(ctx, a.reconciler, action)
	switch {
	case errors.As(err, new(reconcile.InvalidError)):
		return failed("nothing has changed: %v", err), nil
	case errors.Is(err, ops.ErrNotFound):
		return failed("nothing has changed: the store no longer has the file, so send it again"), nil
	case err != nil:
		return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
	case run.Result == nil:
		return failed("nothing has changed: %s", run.Error), nil
	case run.Statement != nil:
		return succeeded("the statement is accepted, and the day's reconciliation is %s (run %s)", run.State, run.ID), nil
	case run.Withdraws == nil:
		return failed("nothing is withdrawn, because a node of an earlier release has reconciled the day: finish the upgrade"), nil
	}
	return succeeded("the statement is withdrawn, and the day's reconciliation is %s", run.State), nil
}
