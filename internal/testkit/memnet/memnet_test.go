package memnet_test

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/internal/testkit/memnet"
)

func pair(t *testing.T, n *memnet.Network) (address string, client, server net.Conn) {
	t.Helper()
	l, err := n.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if client, err = n.Dial(t.Context(), l.Addr().String()); err != nil {
		t.Fatal(err)
	}
	if server, err = l.Accept(); err != nil {
		t.Fatal(err)
	}
	return l.Addr().String(), client, server
}

func TestBufferedDataOutlivesClose(t *testing.T) {
	_, client, server := pair(t, &memnet.Network{})
	if _, err := io.WriteString(client, "hello"); err != nil {
		t.Fatal(err)
	}
	client.Close()
	if got, err := io.ReadAll(server); string(got) != "hello" || err != nil {
		t.Errorf("read %q, %v", got, err)
	}
}

func TestReadDeadlineFollowsTheFakeClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, client, _ := pair(t, &memnet.Network{})
		deadline := time.Now().Add(time.Hour)
		if err := client.SetReadDeadline(deadline); err != nil {
			t.Fatal(err)
		}
		if _, err := client.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) || !time.Now().Equal(deadline) {
			t.Errorf("read failed with %v at %v, want a timeout at %v", err, time.Now(), deadline)
		}
	})
}

func TestCutFreesThePortAndEndsItsConnections(t *testing.T) {
	n := &memnet.Network{}
	address, client, _ := pair(t, n)
	if _, err := n.Listen(address); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("second listener: %v", err)
	}
	n.Cut(address)
	if _, err := client.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("read: %v", err)
	}
	if _, err := n.Dial(t.Context(), address); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("dial: %v", err)
	}
	if _, err := n.Listen(address); err != nil {
		t.Errorf("listen again: %v", err)
	}
}
