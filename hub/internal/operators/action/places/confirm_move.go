package places

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// Relocation is the request of [Kinds.ConfirmMove]. Rail is empty for the tenant's default account system.
type Relocation struct {
	Reason string `json:"reason"`
	Tenant string `json:"-"`
	Rail   string `json:"rail"`
}

// ConfirmMove lets open payments continue at the new address of an account system or a rail. The action records the identity of the
// system, so that its approval cannot apply to one that is configured later, or on another node.
func (k *Kinds) ConfirmMove() action.Kind[Relocation] {
	return action.Kind[Relocation]{
		Rules: action.Rules{
			Name: contract.ActionConfirmMove, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan:   k.planRelocation,
		Effect: k.relocationEffect,
		Run:    k.confirmMove,
	}
}

func (k *Kinds) planRelocation(ctx context.Context, _ action.Caller, r Relocation) (action.Plan, error) {
	at := k.Directory.Named(r.Tenant, r.Rail)
	place := k.Directory.Find(at)
	if place == nil {
		return action.Plan{}, action.NotFound("see payhub place list", "there is no place %q", action.Short(at.String()))
	}
	identity, err := k.Directory.Current(ctx, at)
	if err != nil {
		k.Log.Warn("the identity of a place cannot be read", "place", at.String(), "error", err)
		return action.Plan{}, action.Unavailable("use a node that has the role connectors and reaches the place",
			"the identity of %s cannot be read", at)
	}
	return action.Plan{
		Reason: r.Reason, Targets: []contract.ActionTarget{{Tenant: at.Tenant, Rail: r.Rail}},
		Details: contract.ActionDetails{Identity: identity, Reference: place.Host},
	}, nil
}

func (k *Kinds) relocationEffect(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
	at := k.Directory.Named(a.Targets[0].Tenant, a.Targets[0].Rail)
	e := action.Describe("the open payments of %s continue at %s", at, cmp.Or(a.Reference, "the configured system"))
	e.Warn(contract.EffectWarning{Code: "other-system"}, "; if that is not the same system, they can debit or credit the wrong customers")
	return e, nil
}

func (k *Kinds) confirmMove(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	at := k.Directory.Named(t.Tenant, t.Rail)
	if k.Directory.Find(at) == nil {
		return action.Failed("there is no place %s any more", at), nil
	}
	identity, err := k.Directory.Current(ctx, at)
	if err != nil {
		return contract.ActionItem{}, err
	}
	if identity != a.Identity {
		return action.Failed("%s is not configured as it was for the request; give all nodes the same settings, and confirm again", at), nil
	}
	if err := k.Directory.ConfirmMove(ctx, at, a.ID); err != nil {
		return contract.ActionItem{}, err
	}
	return action.Succeeded("the open payments of %s continue", at), nil
}
