package guard

import (
	"context"
	"slices"
	"time"

	"github.com/payhub/payhub/internal/auth"
)

// ReachOf returns what the keys of a payment client reach now, for work that outlasts a request. name is that of the keys' subject.
// It fails if only the issued keys could tell, and they cannot be read. g may be nil.
func ReachOf(g *Guard, name, tenant string, now time.Time) (auth.Reach, error) {
	if g == nil {
		return auth.Reach{}, nil
	}
	inFile := g.keys.get().bySubject[name]
	issued, err := g.issued.get(context.Background())
	if err == nil {
		return reachOf(slices.Concat(inFile, issued.bySubject[name]), tenant, now), nil
	}
	// The last reading may lack a revocation. The file's keys work without it, as they do for a request.
	if reach := reachOf(inFile, tenant, now); reach.WholeTenant || len(reach.Accounts) > 0 {
		return reach, nil
	}
	return auth.Reach{}, err
}

func reachOf(keys []Key, tenant string, now time.Time) (reach auth.Reach) {
	var hasValid bool
	// A key that was revoked long ago does not turn the expiry of its successor into a revocation.
	var revokedUntil, expiredAt time.Time
	for _, k := range keys {
		switch {
		case k.Role != auth.PaymentClient, !slices.Contains(k.Tenants, tenant):
		case k.Revoked:
			revokedUntil = later(revokedUntil, k.Expires)
		case !now.Before(k.Expires):
			expiredAt = later(expiredAt, k.Expires)
		case len(k.Accounts) == 0:
			hasValid, reach.WholeTenant = true, true
		case reach.Accounts == nil:
			hasValid, reach.Accounts = true, slices.Clone(k.Accounts)
		default:
			reach.Accounts = slices.DeleteFunc(reach.Accounts, func(account string) bool { return !slices.Contains(k.Accounts, account) })
		}
	}
	slices.Sort(reach.Accounts)
	reach.Revoked = !hasValid && revokedUntil.After(expiredAt)
	return reach
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
