package breaks

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// AcceptStatement lets a statement count that is held for an approval.
func (k *Kinds) AcceptStatement() action.Kind[StatementOrder] {
	return action.Kind[StatementOrder]{
		Rules: action.Rules{
			// Listing the kind makes the hub hold uploaded statements. A statement that is held always needs an approver.
			Name: contract.ActionAcceptStatement, Needs: auth.Money, Approval: action.IfListed, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan:   k.planAcceptance,
		Effect: k.acceptanceEffect,
		Run:    k.changeStatement,
	}
}

// planAcceptance admits only the uploader of a file, who can then never be its approver.
func (k *Kinds) planAcceptance(ctx context.Context, caller action.Caller, r StatementOrder) (plan action.Plan, err error) {
	run, err := k.runOf(ctx, r.Run)
	switch {
	case err != nil:
		return plan, err
	case run.Held == nil || run.Held.Statement == nil:
		return plan, action.Conflict("see payhub statement list", "the run waits for no approval")
	case !run.Held.FromRail && run.By != caller.Name:
		return plan, action.Conflict("send the file yourself", "only %s, who has uploaded the file, can request its approval", run.By)
	case run.Held.AcceptedAs != "":
		return plan, action.Conflict("see payhub statement list", "the statement is already accepted, as the run %s", run.Held.AcceptedAs)
	}
	plan = action.Plan{Reason: r.Reason, Approval: true}
	held := contract.StatementTarget{Run: run.ID, Name: run.Statement.Name, Held: run.Held.Statement}
	for _, statement := range append([]contract.StatementTarget{held}, run.Held.Replaces...) {
		plan.Targets = append(plan.Targets, contract.ActionTarget{Tenant: run.Tenant, Day: run.Date, Statement: &statement})
	}
	return plan, nil
}

func (k *Kinds) acceptanceEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	e := action.Describe("no money moves: the statement counts as the provider's own, and %s is reconciled with it", a.Targets[0].Day)
	if replaced := a.Targets[1:]; len(replaced) > 0 {
		open := 0
		for _, t := range replaced {
			now, err := k.planWithdrawal(ctx, action.Caller{}, StatementOrder{Run: t.Statement.Run})
			if rejection, ok := errors.AsType[*action.Error](err); ok && rejection.Code == action.CodeConflict {
				continue // It has been withdrawn since the upload.
			}
			if err != nil {
				return e, err
			}
			open += now.Targets[0].Statement.OpenBreaks
		}
		e.Warn(contract.EffectWarning{Code: "open-breaks", Count: open},
			"; it replaces the earlier statement, whose open breaks (%d) are cleared where it agrees", open)
	}
	return e, nil
}
