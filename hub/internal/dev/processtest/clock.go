package processtest

import (
	"context"
	"sync"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// pinTolerance lets a client pin the clock to its own "now", which is slightly in the past when the request arrives.
const pinTolerance = 5 * time.Second

// Clock is the engine's clock in payhub dev. It can be pinned and moved forward, but never back, because the engine's time
// cannot go back either. The zero value follows the machine's clock.
type Clock struct {
	mu     sync.Mutex
	pinned time.Time // zero while the clock runs
	ahead  time.Duration
}

// Now returns the engine's time.
func (c *Clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nowLocked()
}

func (c *Clock) nowLocked() time.Time {
	if !c.pinned.IsZero() {
		return c.pinned
	}
	return time.Now().Add(c.ahead)
}

func (c *Clock) pin(at time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.pinLocked(at)
}

// advance moves the clock forward. A running clock keeps running.
func (c *Clock) advance(by time.Duration) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	running := c.pinned.IsZero()
	err := c.pinLocked(c.nowLocked().Add(by))
	if running {
		c.resetLocked()
	}
	return err
}

func (c *Clock) pinLocked(at time.Time) error {
	switch now := c.nowLocked(); {
	case at.Before(now.Add(-pinTolerance)):
		return status.Errorf(codes.InvalidArgument, "the engine's time is %s and cannot go back to %s", now.UTC().Format(time.RFC3339), at.UTC().Format(time.RFC3339))
	case at.After(time.Now().AddDate(200, 0, 0)): // the limit of a time.Duration is near
		return status.Error(codes.InvalidArgument, "the timestamp is more than 200 years ahead; its unit is milliseconds")
	case at.Before(now):
		at = now
	}
	c.pinned = at
	return nil
}

func (c *Clock) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.resetLocked()
}

func (c *Clock) resetLocked() {
	c.pinned, c.ahead = time.Time{}, max(0, time.Until(c.nowLocked()))
}

// clockControl implements rest.Clock.
type clockControl struct {
	clock      *Clock
	gateway    *gateway.Server
	partitions int
}

// Pin implements rest.Clock.
func (c clockControl) Pin(ctx context.Context, at time.Time) error {
	defer c.wakePartitions(ctx)
	return c.clock.pin(at)
}

// Reset implements rest.Clock.
func (c clockControl) Reset(ctx context.Context) error {
	defer c.wakePartitions(ctx)
	c.clock.reset()
	return nil
}

// wakePartitions makes every partition check its timers now instead of within ten seconds. Any query does that.
func (c clockControl) wakePartitions(ctx context.Context) {
	for partition := range int32(c.partitions) {
		by := &enginepb.LookupRequest_ProcessInstanceKey{ProcessInstanceKey: record.Key(partition+1, 1)}
		_, _ = c.gateway.Lookup(ctx, &enginepb.LookupRequest{By: by})
	}
}
