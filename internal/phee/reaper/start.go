package reaper

import (
	"context"
	"crypto/sha256"
	"errors"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// maxKeyGap is how many unused keys in a row end the search for a running reaper. The keys of cancelled ones expire and leave gaps.
// A longer gap would only start a second reaper, whose checks are idempotent.
const maxKeyGap = 10

// Start starts the reaper of a tenant unless one is running, so it also replaces one that was cancelled. It is idempotent across
// nodes. A hold is stale grace after its expiry, or after it was placed if it has none; every is the time between two scans. Both
// are rounded to seconds, and are at least one.
func Start(ctx context.Context, engine Engine, tenant string, grace, every time.Duration) error {
	running, free, err := find(ctx, engine, tenant)
	if err != nil || running != nil {
		return err
	}
	seconds := func(d time.Duration) int64 { return max(1, int64(d.Round(time.Second)/time.Second)) }
	hash := sha256.Sum256([]byte(tenant))
	_, _, err = engine.CreateOnce(ctx, sdk.Once{
		OnceKey: free, BodyHash: hash[:], ProcessID: processReaper,
		Variables: contract.ReaperStart{Tenant: tenant, Grace: seconds(grace), Every: seconds(every)},
	})
	return err
}

// Running returns the instance of a tenant's reaper, or nil if none is running.
func Running(ctx context.Context, engine Engine, tenant string) (*sdk.InstanceView, error) {
	running, _, err := find(ctx, engine, tenant)
	return running, err
}

// find returns the running reaper of a tenant, or else the first idempotency key that has no instance.
func find(ctx context.Context, engine Engine, tenant string) (running *sdk.InstanceView, free sdk.OnceKey, err error) {
	for n, gap := 0, 0; gap < maxKeyGap; n++ {
		key := sdk.OnceKey{Tenant: tenant, API: apiReaper, Key: tenant}
		if n > 0 {
			key.Key += "/" + strconv.Itoa(n)
		}
		view, err := engine.Lookup(ctx, key)
		switch {
		case errors.Is(err, sdk.ErrNotFound):
			gap++
			if free.Key == "" {
				free = key
			}
		case err != nil:
			return nil, free, err
		case view.Ended:
			gap = 0
		default:
			return &view, free, nil
		}
	}
	return nil, free, nil
}
