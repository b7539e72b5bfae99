// Package blackhole makes a test's own server look like a machine that has vanished. It needs no privileges.
package blackhole

import (
	"cmp"
	"context"
	"net"

	"golang.org/x/sys/unix"
)

// Listen opens a listener on loopback whose connections can be silenced. They send no keepalives of their own.
func Listen() (net.Listener, error) {
	config := net.ListenConfig{KeepAlive: -1}
	config.SetMultipathTCP(false) // Such a socket accepts no filter.
	return config.Listen(context.Background(), "tcp", "127.0.0.1:0")
}

// Silence makes the kernel drop all that arrives on a connection, without an acknowledgement or a reset.
func Silence(c net.Conn) error {
	raw, err := c.(*net.TCPConn).SyscallConn()
	if err != nil {
		return err
	}
	dropAll := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	closed := raw.Control(func(fd uintptr) {
		err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &dropAll)
	})
	return cmp.Or(closed, err)
}
