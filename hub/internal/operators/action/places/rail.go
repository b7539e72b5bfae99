package places

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// RailChange is the request of [Kinds.PauseRail], [Kinds.ResumeRail] and [Kinds.RegisterRail].
type RailChange struct {
	Reason string `json:"reason"`
	Tenant string `json:"-"`
	Rail   string `json:"-"`
}

const (
	pausedEffect  = "nothing more is sent on the rail; payouts take their next rail, or wait with their money held"
	resumedEffect = "the rail sends again, and the payouts that have waited follow within a minute"
)

// PauseRail stops what the hub sends on a rail.
func (k *Kinds) PauseRail() action.Kind[RailChange] {
	return action.Kind[RailChange]{
		Rules: action.Rules{
			Name: contract.ActionPauseRail, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Reapplied, Moves: action.NoMoney,
		},
		Plan:   k.planRailChange,
		Effect: action.Fixed(pausedEffect),
		Run:    k.onRail(setPause(true, pausedEffect)),
	}
}

// ResumeRail ends a pause.
func (k *Kinds) ResumeRail() action.Kind[RailChange] {
	return action.Kind[RailChange]{
		Rules: action.Rules{
			// A recovery never resumes a rail that the backup has as paused.
			Name: contract.ActionResumeRail, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Lost, Moves: action.NoMoney,
		},
		Plan:   k.planRailChange,
		Effect: action.Fixed(resumedEffect),
		Run:    k.onRail(setPause(false, resumedEffect)),
	}
}

// RegisterRail gives a rail's provider the hub's addresses.
func (k *Kinds) RegisterRail() action.Kind[RailChange] {
	return action.Kind[RailChange]{
		Rules: action.Rules{
			Name: contract.ActionRegisterRail, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Unaffected, Moves: action.NoMoney,
		},
		Plan:   k.planRailChange,
		Effect: action.Fixed("the provider gets the hub's addresses; in production it may accept them only once"),
		Run:    k.onRail(register),
	}
}

func (k *Kinds) planRailChange(_ context.Context, _ action.Caller, r RailChange) (action.Plan, error) {
	if k.Rails.Find(r.Tenant, r.Rail) == nil {
		return action.Plan{}, action.NotFound("see payhub rail list", "tenant %q has no rail %q", action.Short(r.Tenant), action.Short(r.Rail))
	}
	return action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{{Tenant: r.Tenant, Rail: r.Rail}}}, nil
}

type railWrite func(context.Context, *places.Configured, contract.OperatorAction) (contract.ActionItem, error)

func (k *Kinds) onRail(write railWrite) action.RunFunc {
	return func(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
		on := k.Rails.Find(t.Tenant, t.Rail)
		if on == nil {
			return action.Failed("tenant %s has no rail %q any more", t.Tenant, t.Rail), nil
		}
		return write(ctx, on, a)
	}
}

func setPause(paused bool, effect string) railWrite {
	return func(ctx context.Context, on *places.Configured, a contract.OperatorAction) (contract.ActionItem, error) {
		err := on.SetPause(ctx, a.ID, paused, places.Pause{By: a.By, Reason: a.Reason})
		return action.Succeeded("the rail %s: %s", on.Place.Rail, effect), err
	}
}

func register(ctx context.Context, on *places.Configured, _ contract.OperatorAction) (contract.ActionItem, error) {
	if err := on.Register(ctx); err != nil {
		return action.Failed("%v", err), nil
	}
	return action.Succeeded("the provider has the hub's addresses"), nil
}
