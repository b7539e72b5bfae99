package instances

import (
	"context"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/migration"
	"github.com/payhub/payhub/internal/auth"
)

// Migrate moves instances to another process definition.
func (k *Kinds) Migrate() action.Kind[BatchOperation] {
	return action.Kind[BatchOperation]{
		Rules: action.Rules{
			Name: contract.ActionMigrate, Needs: auth.Money, Approval: action.UnderMakerChecker, Restore: action.Lost, Moves: action.NoMoney,
			Interruptible: true,
		},
		Plan:   k.planBatchOperation,
		Effect: k.migrationEffect,
		Run:    k.migrate,
	}
}

// migrationEffect rejects a plan that fits none of its instances, and counts those that it does not fit.
func (k *Kinds) migrationEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	const effect = "the instances continue on process definition %d"
	if k.Store == nil {
		return action.Describe(effect, a.Target), nil
	}
	var obstacles []string
	planner := migration.NewPlanner(k.Store)
	for _, t := range a.Targets {
		if obstacle := planner.Obstacle(ctx, t.Instance, a.Target, a.Elements); obstacle != "" {
			obstacles = append(obstacles, obstacle)
		}
	}
	switch len(obstacles) {
	case 0:
		return action.Describe(effect, a.Target), nil
	case len(a.Targets):
		return action.Effect{}, action.Conflict("change the mapping of the elements", "%s", obstacles[0])
	}
	return action.Describe(effect+", except %d of them; for example, %s", a.Target, len(obstacles), obstacles[0]), nil
}

// migrate migrates one instance, unless an earlier attempt has done so: repeating the plan could map elements a second time.
func (k *Kinds) migrate(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	view, err := k.Engine.LookupInstance(ctx, t.Instance)
	switch {
	case action.IsGone(err) || err == nil && view.Ended:
		return action.Gone(action.Failed("the instance has ended")), nil
	case err == nil && view.DefinitionKey != a.Target:
		err = k.Engine.Migrate(ctx, t.Instance, a.Target, a.Elements)
	}
	if err != nil {
		return contract.ActionItem{}, err
	}
	return action.Succeeded("the instance runs on process definition %d", a.Target), nil
}
