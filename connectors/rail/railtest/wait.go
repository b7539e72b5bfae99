package railtest

import (
	"context"
	"time"
)

// The pause between two queries doubles from firstPoll to pollEvery.
const (
	firstPoll = 20 * time.Millisecond
	pollEvery = 250 * time.Millisecond
)

// poller paces a loop that waits for a provider. Its hub may be nil.
type poller struct {
	hub   *Hub
	pause time.Duration
}

// wait returns at the next poll, or as soon as the hub gets a request. It reports whether the check has time left.
func (p *poller) wait(ctx context.Context) bool {
	p.pause = min(max(2*p.pause, firstPoll), pollEvery)
	select {
	case <-ctx.Done():
	case <-p.hub.news():
	case <-time.After(p.pause):
	}
	return ctx.Err() == nil
}

// news returns a channel that is closed at the next callback or push.
func (h *Hub) news() <-chan struct{} {
	if h == nil {
		return nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.changed == nil {
		h.changed = make(chan struct{})
	}
	return h.changed
}

// announce needs the lock.
func (h *Hub) announce() {
	if h.changed != nil {
		close(h.changed)
		h.changed = nil
	}
}
