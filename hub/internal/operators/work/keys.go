package work

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/records/apikeys"
)

// keyNotice is how long before its expiry a key is listed, and how long after it.
const keyNotice = 14 * 24 * time.Hour

// expiringKeys are the payment clients whose last key expires soon. A rotation is no offer, because its requester must make the secret.
func expiringKeys(d Dependencies) source {
	return source{kind: "keys", list: fromAll(func(ctx context.Context, q query) (items []Item, _ error) {
		if d.Keys == nil {
			return nil, nil
		}
		keys, err := d.Keys(ctx)
		last := map[string]apikeys.Listed{}
		for _, k := range keys {
			if k.State != apikeys.Revoked && q.covers(ctx, k.Tenant) {
				last[k.Tenant+"/"+k.Client] = k
			}
		}
		for name, k := range last {
			if k.Expires.Sub(d.Now()).Abs() < keyNotice {
				items = append(items, keyItem(name, k))
			}
		}
		return items, err
	})}
}

func keyItem(name string, k apikeys.Listed) Item {
	date := k.Expires.Format(time.DateOnly)
	item := Item{
		key: name, Tenant: k.Tenant, Since: k.Expires.Add(-keyNotice).UnixMilli(), Facts: Facts{Client: k.Client, Date: date},
		Cause: "expiring",
	}
	if k.State == apikeys.Expired {
		item.Cause = "expired"
	}
	return item
}
