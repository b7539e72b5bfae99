package memnet

import (
	"net"
	"sync"
)

// ListenPacket returns a UDP socket that loses every packet. That is enough for the gossip of a cluster with one member.
func (n *Network) ListenPacket(address string) (net.PacketConn, error) {
	port, err := portOf(address)
	if err != nil {
		return nil, err
	}
	return &lossySocket{address: &net.UDPAddr{IP: loopback(port).IP, Port: port}, closed: make(chan struct{})}, nil
}

type lossySocket struct {
	net.PacketConn // nil: gossip sets no deadlines

	address net.Addr
	closed  chan struct{}
	closing sync.Once
}

// ReadFrom implements net.PacketConn.
func (s *lossySocket) ReadFrom([]byte) (int, net.Addr, error) {
	<-s.closed
	return 0, nil, net.ErrClosed
}

// WriteTo implements net.PacketConn.
func (s *lossySocket) WriteTo(packet []byte, _ net.Addr) (int, error) { return len(packet), nil }

// LocalAddr implements net.PacketConn.
func (s *lossySocket) LocalAddr() net.Addr { return s.address }

// Close implements net.PacketConn.
func (s *lossySocket) Close() error {
	s.closing.Do(func() { close(s.closed) })
	return nil
}
