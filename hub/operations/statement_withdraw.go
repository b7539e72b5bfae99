package operations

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

// replaceStatements serves POST /api/v1/reconciliations/{id}/replace, for a run that is held because it would clear open breaks.
func (a *reconciliationAPI) replaceStatements(r *request) (any, error) {
	p, run, err := a.planFor(r)
	if err != nil {
		return nil, err
	}
	if run.Held == nil || len(run.Held.Replaces) == 0 {
		return nil, refuse(http.StatusConflict, "send the file with payhub reconcile --replace", "the run waits for no approval")
	}
	open := 0
	for _, target := range run.Held.Replaces {
		target.ReplacedBy, open = run.ID, open+target.OpenBreaks
		p.targets = append(p.targets, contract.ActionTarget{Tenant: run.Tenant, Day: run.Date, Statement: &target})
	}
	p.approval = true
	p.effect = fmt.Sprintf("no money moves: the file replaces the earlier statement, whose open breaks (%d) are cleared where it agrees", open)
	return a.perform(r, p)
}

// withdraw carries out the action. All its targets share one run.
func (a *reconciliationAPI) withdraw(ctx context.Context, action contract.OperatorAction) (contract.ActionItem, error) {
	for _, t := range action.Targets {
		if t.Statement == nil {
			return failed("the action names no statement"), nil
		}
	}
	if a.reconciler == nil {
		return contract.ActionItem{}, status.Error(codes.Unavailable, "this node cannot reconcile")
	}
	run, err := reconcile.Withdraw(ctx, a.reconciler, action)
	switch {
	case errors.As(err, new(reconcile.InvalidError)):
		return failed("nothing is withdrawn: %v", err), nil
	case errors.Is(err, ops.ErrNotFound):
		return failed("nothing is replaced: the store no longer has the file, so send it again"), nil
	case err != nil:
		return contract.ActionItem{}, status.Error(codes.Unavailable, err.Error())
	case run.Result == nil:
		return failed("nothing is withdrawn: %s", run.Error), nil
	case run.Statement != nil:
		return succeeded("the statement is replaced, and the day's reconciliation is %s", run.State), nil
	case run.Withdraws == nil:
		return failed("nothing is withdrawn, because a node of an earlier release has reconciled the day: finish the upgrade"), nil
	}
	return succeeded("the statement is withdrawn, and the day's reconciliation is %s", run.State), nil
}
