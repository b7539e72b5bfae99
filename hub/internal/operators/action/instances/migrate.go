package instances

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// Migrate moves instances to another process definition.
func (k *Kinds) Migrate() action.Kind[BatchOperation] {
	return action.Kind[BatchOperation]{
		Rules: action.Rules{
			Name: contract.ActionMigrate, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.Lost, Moves: action.NoMoney,
			Interruptible: true,
		},
		Plan: k.planBatchOperation,
		Effect: func(_ context.Context, a contract.OperatorAction) (action.Effect, error) {
			return action.Describe("the instances continue on process definition %d", a.Target), nil
		},
		Run: k.migrate,
	}
}

// migrate migrates one instance, unless an earlier attempt has done so: repeating the plan could map elements a second time.
func (k *Kinds) migrate(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	view, err := k.Engine.LookupInstance(ctx, t.Instance)
	switch {
	case action.IsGone(err) || err == nil && view.Ended:
		return action.Gone(action.Failed("the instance has ended")), nil
	case err == nil && view.DefinitionKey != a.Target:
		err = k.Extensions.Migrate(ctx, t.Instance, a.Target, a.Elements)
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	return action.Succeeded("the instance runs on process definition %d", a.Target), nil
}
