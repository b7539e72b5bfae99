package deadpeer

import (
	"cmp"
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// silence returns the time since the peer's last segment if an acknowledgement is due, and else 0.
func silence(c *net.TCPConn) (time.Duration, error) {
	raw, err := c.SyscallConn()
	if err != nil {
		return 0, err
	}
	var info *unix.TCPInfo
	closed := raw.Control(func(fd uintptr) { info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO) })
	if err := cmp.Or(closed, err); err != nil {
		return 0, err
	}
	// The probes of a full window become rare, so a single open one may have only just been sent.
	if info.Unacked == 0 && info.Probes <= 1 {
		return 0, nil
	}
	return time.Duration(min(info.Last_ack_recv, info.Last_data_recv)) * time.Millisecond, nil
}
