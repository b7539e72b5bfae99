// Package network opens the listeners and connections of a hub with one node, so that tests can replace the machine's
// network with one in memory. A fake clock needs that: testing/synctest does not advance time while a goroutine waits on a socket.
//
// HTTP clients that use or clone http.DefaultTransport need nothing from here; the test harness replaces that transport.
package network

import (
	"context"
	"net"
	"sync/atomic"

	"google.golang.org/grpc"
)

// Network is a replacement for the machine's sockets.
type Network interface {
	Listen(address string) (net.Listener, error)
	ListenPacket(address string) (net.PacketConn, error)
	Dial(ctx context.Context, address string) (net.Conn, error)
}

var replacement atomic.Pointer[Network]

// Replace makes the whole process use n until restore is called. Only tests call it.
func Replace(n Network) (restore func()) {
	replacement.Store(&n)
	return func() { replacement.Store(nil) }
}

// Replaced reports whether a test has replaced the network.
func Replaced() bool { return replacement.Load() != nil }

// Listen opens a TCP listener.
func Listen(address string) (net.Listener, error) {
	if n := replacement.Load(); n != nil {
		return (*n).Listen(address)
	}
	return net.Listen("tcp", address)
}

// ListenPacket opens a UDP socket.
func ListenPacket(address string) (net.PacketConn, error) {
	if n := replacement.Load(); n != nil {
		return (*n).ListenPacket(address)
	}
	return net.ListenPacket("udp", address)
}

// Dialer returns d.DialContext, or its equivalent on the replacement, where d.ControlContext can still reject an address.
func Dialer(d *net.Dialer) func(ctx context.Context, network, address string) (net.Conn, error) {
	n := replacement.Load()
	if n == nil {
		return d.DialContext
	}
	return func(ctx context.Context, _, address string) (net.Conn, error) {
		if d.ControlContext != nil {
			if err := d.ControlContext(ctx, "tcp4", address, nil); err != nil {
				return nil, err
			}
		}
		return (*n).Dial(ctx, address)
	}
}

// GRPC returns the option that connects a gRPC client over the replacement. Without one it changes nothing, because a custom
// dialer would turn off gRPC's proxy support.
func GRPC() grpc.DialOption {
	if n := replacement.Load(); n != nil {
		return grpc.WithContextDialer((*n).Dial)
	}
	return grpc.EmptyDialOption{}
}
