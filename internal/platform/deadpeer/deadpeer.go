// Package deadpeer closes TCP connections whose peer has vanished without a reset, as after a loss of power or a failover.
//
// A slow peer's kernel still acknowledges segments, and a dead one's does not. Keepalives notice that only while nothing is in flight;
// otherwise Linux retransmits for about 15 minutes. TCP_USER_TIMEOUT would bound that, but it also ends the connection to a busy peer
// whose receive window stays full. So this package polls the kernel's counters. On other systems only the keepalives apply.
package deadpeer

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"syscall"
	"time"
)

// These limits are how long a peer may acknowledge nothing.
const (
	// DatabaseLimit is short, because all payments wait for the database.
	DatabaseLimit = 8 * time.Second
	// HTTPLimit allows for the Internet. HTTP/2 needs one, because it reuses a connection on which requests have timed out.
	HTTPLimit = 16 * time.Second
)

// checks is how often a connection is checked within its limit.
const checks = 8

// DialFunc opens a connection.
type DialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// Watch returns a dialer whose TCP connections fail once their peer has been silent for limit.
func Watch(dial DialFunc, limit time.Duration) DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		opened, err := dial(ctx, network, address)
		tcp, isTCP := opened.(*net.TCPConn)
		if err != nil || !isTCP {
			return opened, err
		}
		// A connection works without keepalives, so a system that rejects the options is no reason to fail.
		_ = tcp.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: limit / 2, Interval: limit / checks, Count: checks / 2})
		c := &conn{TCPConn: tcp, limit: limit}
		time.AfterFunc(limit, c.check)
		return c, nil
	}
}

// Transport returns a copy of http.DefaultTransport whose connections are watched.
func Transport() *http.Transport {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	if transport.DialContext != nil { // A custom binary may have replaced the default.
		transport.DialContext = Watch(transport.DialContext, HTTPLimit)
	}
	return transport
}

type conn struct {
	*net.TCPConn
	limit  time.Duration
	isDead atomic.Bool
}

// check repeats itself until the connection is closed.
func (c *conn) check() {
	silent, err := silence(c.TCPConn)
	if err != nil {
		return
	}
	if silent < c.limit {
		time.AfterFunc(c.limit/checks, c.check)
		return
	}
	c.isDead.Store(true)
	_ = c.SetLinger(0) // Discard what is unsent, so that a peer that returns does not execute it late.
	_ = c.Close()      // Its reader and writer get the error.
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	n, err := c.TCPConn.Read(p)
	return n, c.explain("read", err)
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (int, error) {
	n, err := c.TCPConn.Write(p)
	return n, c.explain("write", err)
}

func (c *conn) explain(op string, err error) error {
	if err == nil || !c.isDead.Load() {
		return err
	}
	cause := fmt.Errorf("the peer has acknowledged nothing for %s: %w", c.limit, syscall.ETIMEDOUT)
	return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: cause}
}
