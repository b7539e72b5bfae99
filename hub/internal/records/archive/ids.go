package archive

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"
)

const (
	// idWindow is how many ids of a key one query reads. The store's retention may have deleted the first ones.
	idWindow = 8
	// breakerTime is how long new payments do without the store after it has failed.
	breakerTime = 5 * time.Second
)

// NextID is the id that a caller's key names once the payment or batch with the previous id has expired.
func NextID(previous string) string {
	return uuid.NewSHA1(uuid.Nil, []byte("after\x00"+previous)).String()
}

// Use is the latest recorded use of a caller's key.
type Use struct {
	// ID is empty if the store has no record of the key.
	ID string
	// Expired is true if the payment is old enough to have left the engine.
	Expired bool
}

// LatestUse follows the ids of a caller's key, from that of its first use.
func (a *Archive) LatestUse(ctx context.Context, first string) (Use, error) {
	var latest Use
	for next := first; a != nil; {
		ids := make([]string, idWindow)
		for i := range ids {
			ids[i], next = next, NextID(next)
		}
		records, err := a.records(ctx, ids...)
		if err != nil {
			return Use{}, err
		}
		last := -1
		for _, r := range records { // oldest first, so the newest record of an id decides
			if i := slices.Index(ids, r.TransactionID); i >= last {
				last, latest = i, Use{ID: r.TransactionID, Expired: a.Expired(r)}
			}
		}
		if last < 0 || last == 0 && latest.ID == first && !latest.Expired {
			break
		}
	}
	return latest, nil
}

// TryLatestUse is LatestUse for a request that must not wait for the store. It fails at once if the store has failed recently.
func (a *Archive) TryLatestUse(ctx context.Context, first string) (Use, error) {
	if a == nil {
		return Use{}, nil
	}
	return try(ctx, a, func(ctx context.Context) (Use, error) { return a.LatestUse(ctx, first) })
}

// try runs a query within the [OptionalTimeout], behind the circuit breaker.
func try[T any](ctx context.Context, a *Archive, query func(context.Context) (T, error)) (result T, err error) {
	if a.now().UnixMilli() < a.skipUntil.Load() {
		return result, unavailable(errors.New("its last query failed"))
	}
	brief, cancel := context.WithTimeout(ctx, OptionalTimeout)
	defer cancel()
	result, err = query(brief)
	if err != nil && ctx.Err() == nil {
		a.skipUntil.Store(a.now().Add(breakerTime).UnixMilli())
	}
	return result, err
}
