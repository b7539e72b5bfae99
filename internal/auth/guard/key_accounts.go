package guard

import (
	"context"
	"slices"
	"time"
)

// AccountsOf returns the accounts that all valid, limited keys of a caller share, for work that outlasts a request. name is that of
// the keys' subject. The result is sorted. It is empty if the caller has no such key, or if g is nil.
func AccountsOf(g *Guard, name, tenant string, now time.Time) (shared []string) {
	if g == nil {
		return nil
	}
	issued, _ := g.issued.get(context.Background()) // Work that has begun goes by the last reading while the engine is down.
	for _, k := range slices.Concat(g.keys.get().bySubject[name], issued.bySubject[name]) {
		switch {
		case !slices.Contains(k.Tenants, tenant):
		case k.Revoked, !now.Before(k.Expires), len(k.Accounts) == 0:
		case shared == nil:
			shared = slices.Clone(k.Accounts)
		default:
			shared = slices.DeleteFunc(shared, func(account string) bool { return !slices.Contains(k.Accounts, account) })
		}
	}
	slices.Sort(shared)
	return shared
}
