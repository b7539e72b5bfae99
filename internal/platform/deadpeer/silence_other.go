//go:build !linux

package deadpeer

import (
	"errors"
	"net"
	"time"
)

func silence(*net.TCPConn) (time.Duration, error) { return 0, errors.ErrUnsupported }
