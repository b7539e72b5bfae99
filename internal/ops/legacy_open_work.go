package ops

import "context"

// Suspense counts the payments that still have money in suspense.
//
// Deprecated: Use [OpenWork.SuspenseRows].
func (o OpenWork) Suspense(ctx context.Context) (w WorkCount, err error) {
	for page := (Page{Limit: mostRows}); ; {
		open, err := o.store.OpenSuspense(ctx, Period{}, page)
		for _, t := range open.Items {
			w.Add(t.StartedAt)
		}
		if page.After = open.Next; err != nil || open.Next == "" {
			return w, err
		}
	}
}

// Approvals counts the actions that wait for a second operator. With a tenant, it leaves out those that name another one.
//
// Deprecated: Use [OpenWork.ApprovalRows].
func (o OpenWork) Approvals(ctx context.Context, tenant string) (w WorkCount, err error) {
	var waiting condition
	waiting.where("state = 'WAITING'")
	err = eachPage(ctx, o.store, actionList, waiting, "", func(a *Action) error {
		owner := a.Action.Tenant
		if owner == "" && len(a.Action.Targets) > 0 {
			owner = a.Action.Targets[0].Tenant
		}
		if tenant == "" || owner == "" || owner == tenant {
			w.Add(a.Action.At.UnixMilli())
		}
		return nil
	})
	return w, err
}
