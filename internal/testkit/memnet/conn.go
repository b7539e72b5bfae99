package memnet

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// conn is one side of a connection. Unlike net.Pipe it buffers, as TCP does: both sides of HTTP/2 and TLS write before they read.
// Writes never block.
type conn struct {
	local, remote *net.TCPAddr
	in, out       *stream
	onClose       func()
}

// stream is one direction of a connection.
type stream struct {
	mu       sync.Mutex
	changed  sync.Cond
	buffer   bytes.Buffer
	deadline time.Time
	timer    *time.Timer

	readerClosed, writerClosed bool
}

func connect(from, to *net.TCPAddr) (client, server *conn) {
	up, down := &stream{}, &stream{}
	up.changed.L, down.changed.L = &up.mu, &down.mu
	return &conn{local: from, remote: to, in: down, out: up}, &conn{local: to, remote: from, in: up, out: down}
}

// update changes the stream and wakes its reader.
func (s *stream) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	s.changed.Broadcast()
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	s := c.in
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		switch {
		case s.readerClosed:
			return 0, c.failure("read", net.ErrClosed)
		case !s.deadline.IsZero() && !time.Now().Before(s.deadline):
			return 0, c.failure("read", os.ErrDeadlineExceeded)
		case s.buffer.Len() > 0:
			return s.buffer.Read(p)
		case s.writerClosed:
			return 0, io.EOF
		}
		s.changed.Wait()
	}
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (n int, err error) {
	c.out.update(func() {
		switch {
		case c.out.writerClosed:
			err = c.failure("write", net.ErrClosed)
		case c.out.readerClosed:
			err = c.failure("write", syscall.EPIPE)
		default:
			n, err = c.out.buffer.Write(p)
		}
	})
	return n, err
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.shutdown()
	if c.onClose != nil {
		c.onClose()
	}
	return nil
}

func (c *conn) shutdown() {
	c.in.update(func() { c.in.readerClosed = true })
	c.out.update(func() { c.out.writerClosed = true })
}

// SetReadDeadline implements net.Conn.
func (c *conn) SetReadDeadline(t time.Time) error {
	s := c.in
	s.update(func() {
		if s.timer != nil {
			s.timer.Stop()
		}
		s.deadline, s.timer = t, nil
		if wait := time.Until(t); wait > 0 {
			s.timer = time.AfterFunc(wait, func() { s.update(func() {}) })
		}
	})
	return nil
}

// SetDeadline implements net.Conn.
func (c *conn) SetDeadline(t time.Time) error { return c.SetReadDeadline(t) }

// SetWriteDeadline implements net.Conn.
func (c *conn) SetWriteDeadline(time.Time) error { return nil }

// LocalAddr implements net.Conn.
func (c *conn) LocalAddr() net.Addr { return c.local }

// RemoteAddr implements net.Conn.
func (c *conn) RemoteAddr() net.Addr { return c.remote }

func (c *conn) failure(op string, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Source: c.local, Addr: c.remote, Err: err}
}
