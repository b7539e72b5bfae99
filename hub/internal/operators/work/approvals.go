package work

import (
	"context"

	"github.com/payhub/payhub/internal/ops"
)

// approvals are the actions that wait for a second user.
func approvals(d Dependencies) source {
	stored := fromStore(ops.NewOpenWork(d.Store).ApprovalRows, approvalItem)
	return source{kind: kindApprovals, list: fromAll(func(ctx context.Context, q query) (items []Item, err error) {
		// An action that names no tenant may be any tenant's, and is in no tenant's view of the store.
		err = stored.each(ctx, "", func(item Item) {
			if q.tenant == "" || item.Tenant == "" || item.Tenant == q.tenant {
				items = append(items, item)
			}
		})
		return items, err
	})}
}

func approvalItem(waiting ops.Action) Item {
	a := waiting.Action
	item := Item{
		key: a.ID, Tenant: a.Tenant, Cause: string(a.Kind), About: Subject{Action: a.ID},
		Facts: Facts{By: a.By, Personal: Personal{Reason: a.Reason}}, action: a,
	}
	if item.Tenant == "" && len(a.Targets) > 0 {
		item.Tenant = a.Targets[0].Tenant
	}
	if len(a.Targets) == 1 {
		t := a.Targets[0]
		item.About.TransactionID, item.About.Batch, item.About.Break = t.TransactionID, t.Batch, t.Break
	}
	if a.TypedEffect != nil {
		for _, m := range a.TypedEffect.Movements {
			item.addAmount(m.Amount.Value, m.Amount.Currency)
		}
	}
	approve := post("approve", "Approve it", nil, "/api/v1/actions/{id}/approve", a.ID)
	approve.Answers, approve.Effect = &Answer{ActionID: a.ID, Approve: true}, a.Effect
	refuse := post("refuse", "Refuse it", nil, "/api/v1/actions/{id}/refuse", a.ID)
	refuse.Answers, refuse.Effect = &Answer{ActionID: a.ID}, "the action ends, and nothing is done"
	item.propose(approve, refuse)
	item.favour(approve.ID)
	return item
}
