// Package memnet is a TCP network in memory. Goroutines that wait on it are durably blocked in the sense of testing/synctest, so
// the fake clock can advance. Hosts are ignored: an address is its port.
package memnet

import (
	"context"
	"net"
	"strconv"
	"sync"
	"syscall"
)

// firstEphemeralPort is above the ports that tests and payhub's defaults name.
const firstEphemeralPort = 40000

// backlog is how many connections may wait for Accept.
const backlog = 1024

// Network is a set of listeners. The zero value is ready to use.
type Network struct {
	mu        sync.Mutex
	listeners map[int]*listener
	conns     map[*conn]struct{} // open connections, by their accepting side
	ephemeral int
}

// Listen binds an address. Port 0 picks an unused port.
func (n *Network) Listen(address string) (net.Listener, error) {
	port, err := portOf(address)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if port == 0 {
		port = n.nextPort()
	}
	if n.listeners[port] != nil {
		return nil, &net.OpError{Op: "listen", Net: "tcp", Addr: loopback(port), Err: syscall.EADDRINUSE}
	}
	if n.listeners == nil {
		n.listeners, n.conns = map[int]*listener{}, map[*conn]struct{}{}
	}
	n.listeners[port] = &listener{network: n, addr: loopback(port), pending: make(chan *conn, backlog)}
	return n.listeners[port], nil
}

// Dial connects to a listener, or fails with ECONNREFUSED.
func (n *Network) Dial(ctx context.Context, address string) (net.Conn, error) {
	port, err := portOf(address)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: loopback(port), Err: err}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.listeners[port]
	if l == nil || len(l.pending) == backlog {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: loopback(port), Err: syscall.ECONNREFUSED}
	}
	client, server := connect(loopback(n.nextPort()), l.addr)
	n.conns[server] = struct{}{}
	server.onClose = func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.conns, server)
	}
	l.pending <- server
	return client, nil
}

// Cut closes the listener at an address and every connection that it accepted, as the death of its process would.
// The listener's owner is not told: its Accept keeps waiting until Close.
func (n *Network) Cut(address string) {
	port, _ := portOf(address) // a malformed address matches nothing
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.listeners, port)
	for c := range n.conns {
		if c.local.Port == port {
			c.shutdown()
			delete(n.conns, c)
		}
	}
}

// Close closes every open connection, which ends the goroutines that HTTP transports keep for idle ones.
func (n *Network) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for c := range n.conns {
		c.shutdown()
	}
	clear(n.conns)
}

func (n *Network) nextPort() int {
	n.ephemeral++
	return firstEphemeralPort + n.ephemeral%(1<<16-firstEphemeralPort)
}

func portOf(address string) (int, error) {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(port)
}

func loopback(port int) *net.TCPAddr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port} }

type listener struct {
	network *Network
	addr    *net.TCPAddr
	pending chan *conn // sent to and closed under network.mu
	closed  bool
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	c, ok := <-l.pending
	if !ok {
		return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.addr, Err: net.ErrClosed}
	}
	return c, nil
}

// Close implements net.Listener.
func (l *listener) Close() error {
	l.network.mu.Lock()
	defer l.network.mu.Unlock()
	if l.closed {
		return nil
	}
	l.closed = true
	if l.network.listeners[l.addr.Port] == l {
		delete(l.network.listeners, l.addr.Port)
	}
	close(l.pending)
	for c := range l.pending {
		c.shutdown()
	}
	return nil
}

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return l.addr }
