package raftlog

import (
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A connection can hang while its peer responds on others, so renewals are bounded too.
const (
	// slowestLink is the rate in bytes a second below which a call counts as hung. Heartbeats alone need about as much.
	slowestLink = 8 << 10
	// longestDrain bounds the time that buffers may need to deliver a call's last write.
	longestDrain = 10 * time.Minute
)

// renewingLayer renews the deadline of a large call whenever its peer responds to another call, such as a heartbeat. A slow link thus
// carries an entry of any size, and a call to a silent peer still fails after transportTimeout. The progress of writes would not
// serve, because socket buffers and proxies accept megabytes long before the peer has them.
type renewingLayer struct {
	raft.StreamLayer

	mu    sync.Mutex
	calls map[*renewingConn]bool // the connections that await a response
}

// Dial implements raft.StreamLayer.
func (l *renewingLayer) Dial(peer raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	conn, err := l.StreamLayer.Dial(peer, timeout)
	if err != nil {
		return nil, err
	}
	return &renewingConn{Conn: conn, layer: l, peer: peer}, nil
}

// renewingConn is an outgoing connection, which carries one call at a time.
type renewingConn struct {
	net.Conn
	layer *renewingLayer
	peer  raft.ServerAddress

	// The layer's mutex guards these fields of the current call.
	written  int
	deadline time.Time
	limit    time.Time // the latest deadline that the call's size justifies
}

// SetDeadline begins a call.
func (c *renewingConn) SetDeadline(deadline time.Time) error {
	c.layer.mu.Lock()
	defer c.layer.mu.Unlock()
	c.written, c.deadline, c.limit = 0, deadline, deadline
	c.layer.calls[c] = true
	return c.Conn.SetDeadline(deadline)
}

// Write sends a part of the request.
func (c *renewingConn) Write(p []byte) (int, error) {
	c.layer.mu.Lock()
	c.written += len(p)
	c.limit = time.Now().Add(min(time.Duration(c.written/slowestLink)*time.Second, longestDrain))
	c.layer.mu.Unlock()
	return c.Conn.Write(p)
}

// Read receives the response, and renews the other calls to the same peer.
func (c *renewingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n == 0 {
		return n, err
	}
	renewed := time.Now().Add(transportTimeout)
	c.layer.mu.Lock()
	defer c.layer.mu.Unlock()
	delete(c.layer.calls, c)
	for call := range c.layer.calls {
		extends := renewed.After(call.deadline) && renewed.Before(call.limit)
		if call.peer == c.peer && extends {
			call.deadline = renewed
			_ = call.Conn.SetDeadline(renewed) // fails only on a closed connection, whose call fails too
		}
	}
	return n, err
}

// Close implements net.Conn.
func (c *renewingConn) Close() error {
	c.layer.mu.Lock()
	delete(c.layer.calls, c)
	c.layer.mu.Unlock()
	return c.Conn.Close()
}
