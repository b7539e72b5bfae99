package breaks

import (
	"context"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// Ownership is the request of [Kinds.AssignBreak]. An empty assignee removes the owner.
type Ownership struct {
	Selection
	Assignee string `json:"assignee"`
}

// AssignBreak gives breaks an owner.
func (k *Kinds) AssignBreak() action.Kind[Ownership] {
	return action.Kind[Ownership]{
		Rules: action.Rules{
			Name: contract.ActionAssignBreak, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan: k.planOwnership,
		Effect: func(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
			if a.Assignee == "" {
				return action.Describe("the break has no owner any more"), nil
			}
			return action.Describe("the break is assigned to %s", a.Assignee), nil
		},
		Run: annotate,
	}
}

// NoteBreak adds the action's reason to breaks, as a note.
func (k *Kinds) NoteBreak() action.Kind[Selection] {
	return action.Kind[Selection]{
		Rules: action.Rules{
			Name: contract.ActionNoteBreak, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan:   k.planAnnotation,
		Effect: action.Fixed("the text is added to the break as a note"),
		Run:    annotate,
	}
}

func (k *Kinds) planOwnership(ctx context.Context, caller action.Caller, r Ownership) (action.Plan, error) {
	assignee := strings.TrimSpace(r.Assignee)
	if !action.Printable(assignee, 128) {
		return action.Plan{}, action.Invalid("assignee must be printable text of at most 128 bytes")
	}
	plan, err := k.planAnnotation(ctx, caller, r.Selection)
	plan.Details.Assignee = assignee
	return plan, err
}

func (k *Kinds) planAnnotation(ctx context.Context, _ action.Caller, r Selection) (action.Plan, error) {
	cases, err := k.selected(ctx, r)
	plan := action.Plan{Reason: r.Reason}
	for _, c := range cases {
		plan.Targets = append(plan.Targets, contract.ActionTarget{Tenant: c.Tenant, Break: c.ID})
	}
	return plan, err
}

// annotate has nothing to do, because the store applies an annotation when it gets the result.
func annotate(context.Context, contract.OperatorAction, contract.ActionTarget) (contract.ActionItem, error) {
	return action.Succeeded("it is recorded with the break"), nil
}
