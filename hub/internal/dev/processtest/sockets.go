package processtest

import (
	"errors"
	"net"
	"sync"
	"time"

	"github.com/payhub/payhub/internal/platform/network"
)

// keptSockets keeps listening while a purge replaces the node. A client that connects meanwhile waits, and a port 0 stays the same port.
type keptSockets struct {
	byName    map[string]*keptSocket
	accepting sync.WaitGroup
}

type keptSocket struct {
	net.Listener
	connections chan net.Conn
	closed      chan struct{}
}

// listen binds an address the first time that a name is used. Closing the returned listener leaves the socket open.
func (k *keptSockets) listen(name, address string) (net.Listener, error) {
	socket := k.byName[name]
	if socket == nil {
		listener, err := network.Listen(address)
		if err != nil {
			return nil, err
		}
		socket = &keptSocket{listener, make(chan net.Conn), make(chan struct{})}
		if k.byName == nil {
			k.byName = map[string]*keptSocket{}
		}
		k.byName[name] = socket
		k.accepting.Go(socket.accept)
	}
	return &borrowedSocket{socket: socket, returned: make(chan struct{})}, nil
}

func (k *keptSockets) close() {
	for _, socket := range k.byName {
		close(socket.closed)
		socket.Close()
	}
	k.accepting.Wait()
}

func (s *keptSocket) accept() {
	for {
		conn, err := s.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // out of file descriptors, for example
			time.Sleep(10 * time.Millisecond)
			continue
		}
		select {
		case s.connections <- conn:
		case <-s.closed:
			conn.Close()
			return
		}
	}
}

// borrowedSocket is one node's use of a kept socket.
type borrowedSocket struct {
	socket   *keptSocket
	returned chan struct{}
	once     sync.Once
}

// Accept implements net.Listener.
func (b *borrowedSocket) Accept() (net.Conn, error) {
	select {
	case conn := <-b.socket.connections:
		return conn, nil
	case <-b.returned:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (b *borrowedSocket) Close() error {
	b.once.Do(func() { close(b.returned) })
	return nil
}

// Addr implements net.Listener.
func (b *borrowedSocket) Addr() net.Addr { return b.socket.Addr() }
