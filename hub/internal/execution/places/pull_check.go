package places

import (
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/rail"
)

const (
	// listedWithin is how late a provider may list a payment. It is shorter than recoverOverlap, so that several pulls cover each one.
	listedWithin = 20 * time.Minute
	// maxAwaited bounds the sample of payments that wait for a pull.
	maxAwaited = 100
	// minMissed keeps the late notification of one old payment from counting as a fault.
	minMissed = 3
)

// PullCheck tests a rail's lists against the payments that it has notified. A provider that was never registered for pulls returns empty
// lists and no error, and would recover nothing. The zero value is ready.
type PullCheck struct {
	mu sync.Mutex
	// awaited has the time of each notification, by the provider's reference.
	awaited map[string]time.Time
	missed  int
}

func (c *PullCheck) notified(reference string, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.awaited == nil {
		c.awaited = map[string]time.Time{}
	}
	if len(c.awaited) < maxAwaited {
		c.awaited[reference] = now
	}
}

func (c *PullCheck) pulled(listed []rail.Incoming, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, in := range listed {
		if _, known := c.awaited[in.ProviderReference]; known {
			delete(c.awaited, in.ProviderReference)
			c.missed = 0
		}
	}
	for reference, at := range c.awaited {
		if now.Sub(at) >= listedWithin {
			delete(c.awaited, reference)
			c.missed++
		}
	}
}

// Missed returns how many known payments in a row this node's pulls have not found, and whether that shows a fault.
func (c *PullCheck) Missed() (count int, faulty bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.missed, c.missed >= minMissed
}
