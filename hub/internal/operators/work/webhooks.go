package work

import (
	"context"
)

// webhooks are those whose events do not arrive. An item is as old as its webhook's oldest undelivered event.
func webhooks(d Dependencies) source {
	return source{kind: "webhooks", list: fromAll(func(ctx context.Context, q query) (items []Item, _ error) {
		if d.Webhooks == nil {
			return nil, nil
		}
		troubled, err := d.Webhooks.Troubled(ctx, func(tenant string) bool { return q.covers(ctx, tenant) })
		for _, w := range troubled {
			item := Item{
				key: w.ID, Tenant: w.Tenant, Since: max(0, w.OldestUndelivered.UnixMilli()), Cause: w.State,
				Facts: Facts{By: w.CreatedBy, Personal: Personal{Report: w.Problem}},
			}
			item.propose(post("disable-webhook", "Disable the webhook", nil, "/api/v1/webhooks/{tenant}/{id}/disable", w.Tenant, w.ID))
			items = append(items, item)
		}
		return items, err
	})}
}
