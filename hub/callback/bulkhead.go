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

// bulkhead counts the callbacks in flight. Callers choose the hosts, so it keeps no entry for an idle one.
type bulkhead struct {
	mu       sync.Mutex
	inFlight map[compartment]int
}

// compartment is one receiver, or a whole tenant if host is empty.
type compartment struct{ tenant, host string }

// enter returns an *sdk.Busy if the receiver or its tenant has no room.
func (b *bulkhead) enter(tenant, host string) (leave func(), err error) {
	receiver, whole := compartment{tenant, host}, compartment{tenant: tenant}
	add := func(n int) {
		for _, c := range []compartment{receiver, whole} {
			if b.inFlight[c] += n; b.inFlight[c] == 0 {
				delete(b.inFlight, c)
			}
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.inFlight[receiver] >= perReceiver || b.inFlight[whole] >= perTenant {
		return nil, &sdk.Busy{After: 100 * time.Millisecond, Cause: limit.ErrBulkhead}
	}
	add(1)
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		add(-1)
	}, nil
}
