package deadpeer

import (
	"errors"
	"io"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/blackhole"
)

const limit = 2 * time.Second

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func connect(t *testing.T) (client, server net.Conn) {
	t.Parallel()
	listener, err := blackhole.Listen()
	must(t, err)
	defer listener.Close()
	client, err = Watch(new(net.Dialer).DialContext, limit)(t.Context(), "tcp", listener.Addr().String())
	must(t, err)
	server, err = listener.Accept()
	must(t, err)
	t.Cleanup(func() { _, _ = client.Close(), server.Close() })
	must(t, client.SetDeadline(time.Now().Add(time.Minute)))
	return client, server
}

func TestAVanishedPeerEndsTheWait(t *testing.T) {
	for name, size := range map[string]int{"for a response": 0, "for an acknowledgement": 100, "to send": 32 << 20} {
		t.Run(name, func(t *testing.T) {
			client, server := connect(t)
			must(t, blackhole.Silence(server))
			_, err := client.Write(make([]byte, size))
			if err == nil {
				_, err = client.Read(make([]byte, 1))
			}
			if !errors.Is(err, syscall.ETIMEDOUT) {
				t.Errorf("the call ends with %v", err)
			}
		})
	}
}

func TestASlowPeerIsWaitedFor(t *testing.T) {
	for name, size := range map[string]int64{"to respond": 100, "to open its window": 32 << 20} {
		t.Run(name, func(t *testing.T) {
			client, server := connect(t)
			time.AfterFunc(3*limit, func() {
				_, _ = io.CopyN(io.Discard, server, size)
				_, _ = server.Write([]byte{1})
			})
			_, err := client.Write(make([]byte, size))
			must(t, err)
			_, err = client.Read(make([]byte, 1))
			must(t, err)
		})
	}
}
