package faultproxy

import (
	"context"
	"sync"
)

// withheld is the fault of a request that a Hold has claimed.
const withheld = "the adapter's own timeout"

// Hold withholds the responses to some requests, so that an adapter's own timeout ends while its provider has paid. Those requests are
// in no other recording, so other checks can run meanwhile.
type Hold struct {
	*Recording
	begun, released chan struct{}
	once            sync.Once
}

// Hold starts to withhold the response to each request that claims accepts. Calls of claims do not overlap.
func (p *Proxy) Hold(claims func(Exchange) bool) *Hold {
	h := &Hold{begun: make(chan struct{}), released: make(chan struct{})}
	h.Recording = p.start(&Recording{claims: claims, hold: h})
	return h
}

// Begun is closed when the first response is withheld.
func (h *Hold) Begun() <-chan struct{} { return h.begun }

// Release ends the hold, and delivers the responses that the adapter still waits for. Call it once.
func (h *Hold) Release() {
	h.Stop()
	close(h.released)
}

// wait returns an error if the adapter gives up first.
func (h *Hold) wait(adapter context.Context) error {
	h.once.Do(func() { close(h.begun) })
	select {
	case <-h.released:
		return nil
	case <-adapter.Done():
		return adapter.Err()
	}
}
