package admin

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
)

// Skip is the request of [Kinds.SkipRecovery].
type Skip struct {
	Reason string `json:"reason"`
}

// SkipRecovery lets the restored work continue without a recovery. It also lifts the stop of a hub whose stores have another log.
func (k *Kinds) SkipRecovery() action.Kind[Skip] {
	return action.Kind[Skip]{
		Rules: action.Rules{
			Name: contract.ActionSkipRecovery, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.Unaffected,
			Moves: action.Money,
		},
		Plan: func(ctx context.Context, _ action.Caller, r Skip) (action.Plan, error) {
			last, err := k.lastRestore(ctx)
			plan := action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{{}}}
			if last.OtherLog.Active {
				plan.Details.Decision = contract.DecideAcceptLoss
			}
			return plan, err
		},
		Effect: skipEffect,
		Run:    k.sinceLastRestore(k.skipRecovery),
	}
}

func skipEffect(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
	if a.Decision == contract.DecideAcceptLoss {
		return action.Describe("the hub pays again without the payments that only its stores have, so each of them may be made twice"), nil
	}
	return action.Describe(
		"the restored payments and batches continue, also any that were cancelled after the backup, and refunds are made again"), nil
}

func (k *Kinds) skipRecovery(ctx context.Context, a contract.OperatorAction) (contract.ActionItem, error) {
	if err := restored.End(ctx, k.Client); err != nil {
		return contract.ActionItem{}, err
	}
	if a.Decision == contract.DecideAcceptLoss {
		return action.Succeeded("the loss is accepted; the hub stops again unless each store of another log has been replaced"), nil
	}
	return action.Succeeded("the restored work continues without a recovery"), nil
}
