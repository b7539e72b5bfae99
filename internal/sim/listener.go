package sim

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/platform/network"
)

// listenerPoll is how often a listener looks at the plan.
const listenerPoll = 250 * time.Millisecond

// Listener wraps the listener of a system. While a fault of the kind Refused hits all of the system's operations, the port and its
// connections are closed, so that a client can prove that its request was not sent.
func (f *Faults) Listener(system string, bound net.Listener) net.Listener {
	ctx, stop := context.WithCancel(context.Background())
	l := &listener{addr: bound.Addr(), accepted: make(chan net.Conn), closed: ctx.Done(), stop: stop}
	l.running.Go(func() {
		for bound != nil {
			l.serve(bound, func() bool { return f.refuses(system) })
			bound = l.reopen(func() bool { return !f.refuses(system) })
		}
	})
	return l
}

type listener struct {
	addr     net.Addr
	accepted chan net.Conn
	closed   <-chan struct{}
	stop     func()
	running  sync.WaitGroup
}

// serve accepts connections until they are refused or the listener is closed.
func (l *listener) serve(bound net.Listener, refused func() bool) {
	connected, cut := context.WithCancel(context.Background())
	defer cut()
	l.running.Go(func() { l.accept(connected, bound) })
	l.await(refused)
	_ = bound.Close() // the port is released in any case
}

// await polls until a condition holds or the listener is closed.
func (l *listener) await(holds func() bool) {
	for {
		select {
		case <-l.closed:
			return
		case <-time.After(listenerPoll):
		}
		if holds() {
			return
		}
	}
}

// reopen binds the port again as soon as that is allowed and possible. It returns nil if the listener is closed first.
func (l *listener) reopen(allowed func() bool) (bound net.Listener) {
	l.await(func() bool {
		if allowed() {
			bound, _ = network.Listen(l.addr.String()) // the next poll tries again
		}
		return bound != nil
	})
	return bound
}

// accept hands on connections, which are closed when ctx ends.
func (l *listener) accept(ctx context.Context, bound net.Listener) {
	for {
		c, err := bound.Accept()
		if err != nil {
			return
		}
		forget := context.AfterFunc(ctx, func() { _ = c.Close() })
		select {
		case l.accepted <- &conn{c, forget}:
		case <-ctx.Done():
		}
	}
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.accepted:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. It also closes the accepted connections.
func (l *listener) Close() error {
	l.stop()
	l.running.Wait()
	return nil
}

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return l.addr }

type conn struct {
	net.Conn
	forget func() bool
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.forget()
	return c.Conn.Close()
}
