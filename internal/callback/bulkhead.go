package callback

import (
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
)

// The bounds on concurrent callbacks, which keep a receiver that hangs from delaying others.
const (
	perReceiver = 16
	perTenant   = 8 * perReceiver
	perNode     = 4 * perTenant
)

// The bounds on the backoff of a callback that finds no room.
const (
	minBusy = 100 * time.Millisecond
	maxBusy = time.Minute
)

// bulkhead counts the callbacks in flight. Callers choose the hosts, so it keeps no entry for an idle one.
type bulkhead struct {
	now func() time.Time

	mu    sync.Mutex
	loads map[compartment]*load
}

// compartment is one receiver, or a whole tenant if host is empty.
type compartment struct{ tenant, host string }

type load struct {
	inFlight int
	// progressAt is when the compartment was last idle, or last got a response.
	progressAt time.Time
}

// enter returns an *sdk.Busy if the receiver or its tenant has no room. Each retry costs the engine a command, so the backoff grows with
// the time without a response.
func (b *bulkhead) enter(tenant, host string) (leave func(responded bool), err error) {
	bounds := map[compartment]int{{tenant, host}: perReceiver, {tenant: tenant}: perTenant}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.now()
	for c, bound := range bounds {
		if l := b.loads[c]; l != nil && l.inFlight >= bound {
			return nil, &sdk.Busy{After: min(max(minBusy, 4*now.Sub(l.progressAt)), maxBusy), Cause: limit.ErrBulkhead}
		}
	}
	for c := range bounds {
		if b.loads[c] == nil {
			b.loads[c] = &load{progressAt: now}
		}
		b.loads[c].inFlight++
	}
	return func(responded bool) {
		b.mu.Lock()
		defer b.mu.Unlock()
		for c := range bounds {
			l := b.loads[c]
			if responded {
				l.progressAt = b.now()
			}
			if l.inFlight--; l.inFlight == 0 {
				delete(b.loads, c)
			}
		}
	}, nil
}
