package admin

import (
	"context"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/auth"
)

// KeyStop is the request of [Kinds.StopKey].
type KeyStop struct {
	Reason string `json:"reason"`
	Tenant string `json:"-"`
	Key    string `json:"-"`
}

// StopKey stops what an API key has set up. The action names each target, so it stops only what its approver has seen.
func (k *Kinds) StopKey() action.Kind[KeyStop] {
	return action.Kind[KeyStop]{
		Rules: action.Rules{
			Name: contract.ActionStopKey, Needs: auth.Repair, Approval: action.UnderMakerChecker, Restore: action.Reapplied, Moves: action.NoMoney,
		},
		Plan: k.planKeyStop,
		Effect: action.Fixed(
			"the key's webhooks are disabled, and its payments and the rows of its batches are cancelled unless they have been sent; " +
				"its agreements are cancelled"),
		Run: k.stop,
	}
}

func (k *Kinds) planKeyStop(ctx context.Context, _ action.Caller, r KeyStop) (action.Plan, error) {
	creator, err := k.CreatorOf(ctx, r.Key)
	if err != nil {
		return action.Plan{}, err
	}
	left, err := k.Leftovers(ctx, r.Tenant, creator)
	if err == nil && len(left.Items) == 0 {
		return action.Plan{}, action.NotFound("to end the key itself, revoke it", "%s has left nothing to stop", creator).Coded("nothing-to-do")
	}
	plan := action.Plan{Reason: r.Reason, Details: contract.ActionDetails{Reference: creator}}
	for _, item := range left.Items {
		plan.Targets = append(plan.Targets, item.target)
	}
	return plan, err
}

// stop disables a webhook, or cancels a batch, an agreement or a payment.
func (k *Kinds) stop(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	switch {
	case k.Webhooks == nil:
		return action.Failed("the node that got the action serves no tenants"), nil
	case t.Webhook != "":
		return k.disable(ctx, a, t)
	case t.Batch != "":
		return k.cancelBatch(ctx, a, t)
	case t.Instance != 0:
		return k.cancelAgreement(ctx, a, t)
	}
	err := k.Orders.Cancel(ctx, t.Tenant, t.TransactionID, a.By)
	if problem, ok := errors.AsType[*rest.Problem](err); ok {
		return action.Failed("%s", problem.Detail), nil
	}
	return contract.ActionItem{Done: err == nil, Detail: "the payment is cancelled"}, err
}

func (k *Kinds) cancelBatch(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	if err := batch.Withdraw(ctx, k.Orders.Engine, t.Tenant, t.Batch, a.By); err != nil {
		return contract.ActionItem{}, err
	}
	s, err := batch.Find(ctx, k.Orders.Engine, nil, t.Tenant, t.Batch)
	switch {
	case err != nil:
		return contract.ActionItem{}, err
	case s.Status == batch.Completed:
		return action.Failed("the batch has been completed").Stating(contract.Fact{Code: "ended-before-stop"}), nil
	}
	return action.Succeeded("the batch is cancelled; rows that were sent continue").Stating(contract.Fact{Code: "batch-cancelled"}), nil
}
