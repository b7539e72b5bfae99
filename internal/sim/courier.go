package sim

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/sim/simhub"
)

// courier delivers a system's callbacks, with the faults that are due. The system believes that one which is late or lost has arrived.
type courier struct {
	front     *Front
	transport *http.Transport
	closed    chan struct{}
	pending   sync.WaitGroup // callbacks that are late

	mu      sync.Mutex
	waiting []chan struct{} // callbacks that wait to be overtaken; closed when they are
}

func newCourier(f *Front) *courier {
	return &courier{front: f, transport: &http.Transport{DialContext: network.Dialer(&net.Dialer{})}, closed: make(chan struct{})}
}

func (c *courier) close() {
	close(c.closed)
	c.pending.Wait()
	c.transport.CloseIdleConnections()
}

// deliveryTime is how long a late callback may take on its way.
const deliveryTime = 5 * time.Second

// RoundTrip delivers a callback.
func (c *courier) RoundTrip(r *http.Request) (*http.Response, error) {
	kind, delay := c.front.faults.Inject(c.front.system.Name, Callback)
	c.front.note(simhub.Event{What: cmp.Or(kind, "called back"), Note: Callback}, r)
	c.front.wait(r.Context(), c.front.faults.latency(c.front.system.Name, Callback))
	switch kind {
	case simhub.Lost:
		return taken(r), nil
	case simhub.Late:
		return c.later(r, delay, nil)
	case simhub.Reordered:
		overtaken := make(chan struct{})
		c.mu.Lock()
		c.waiting = append(c.waiting, overtaken)
		c.mu.Unlock()
		return c.later(r, delay, overtaken)
	case simhub.Double:
		first, err := again(r.Context(), r)
		if err != nil {
			return nil, err
		}
		c.deliver(first)
	}
	response, err := c.transport.RoundTrip(r)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, overtaken := range c.waiting {
		close(overtaken)
	}
	c.waiting = nil
	return response, err
}

// later delivers a callback after a time, or when another one has overtaken it.
func (c *courier) later(r *http.Request, delay time.Duration, overtaken <-chan struct{}) (*http.Response, error) {
	ctx, stop := context.WithTimeout(context.WithoutCancel(r.Context()), delay+deliveryTime)
	late, err := again(ctx, r)
	if err != nil {
		stop()
		return nil, err
	}
	c.pending.Go(func() {
		defer stop()
		timer := time.NewTimer(delay)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-overtaken:
		case <-c.closed:
			return
		}
		c.deliver(late)
	})
	return taken(r), nil
}

// deliver sends a callback whose answer nobody waits for.
func (c *courier) deliver(r *http.Request) {
	response, err := c.transport.RoundTrip(r)
	if err != nil {
		c.front.note(simhub.Event{What: "failed", Note: Callback}, r)
		return
	}
	_ = response.Body.Close() // nothing in it matters
}

// again is the same request once more.
func again(ctx context.Context, r *http.Request) (*http.Request, error) {
	body, err := r.GetBody()
	if err != nil {
		return nil, err
	}
	copied := r.Clone(ctx)
	copied.Body = body
	return copied, nil
}

// taken is the answer of somebody who has never seen the request.
func taken(r *http.Request) *http.Response {
	_ = r.Body.Close() // it was only read from memory
	return &http.Response{
		StatusCode: http.StatusNoContent, Status: "204 No Content", Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Body: http.NoBody, Request: r,
	}
}
