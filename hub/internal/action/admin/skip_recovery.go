package admin

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/action"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/internal/auth"
)

// Skip is the request of [Kinds.SkipRecovery].
type Skip struct {
	Reason string `json:"reason"`
}

// SkipRecovery lets the restored work continue without a recovery.
func (k *Kinds) SkipRecovery() action.Kind[Skip] {
	return action.Kind[Skip]{
		Rules: action.Rules{
			Name: contract.ActionSkipRecovery, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.Unaffected,
			Moves: action.Money,
		},
		Plan: func(ctx context.Context, _ action.Caller, r Skip) (action.Plan, error) {
			_, err := k.lastRestore(ctx)
			return action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{{}}}, err
		},
		Effect: action.Fixed(
			"the restored payments and batches continue, also any that were cancelled after the backup, and refunds are made again"),
		Run: k.sinceLastRestore(k.skipRecovery),
	}
}

func (k *Kinds) skipRecovery(ctx context.Context, _ contract.OperatorAction) (contract.ActionItem, error) {
	if err := restored.End(ctx, k.Client); err != nil {
		return contract.ActionItem{}, err
	}
	return action.Succeeded("the restored work continues without a recovery"), nil
}
