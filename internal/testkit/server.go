package testkit

import (
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/payhub/payhub/internal/platform/freeport"
)

// StoppableListener is for a test that closes its server and then expects a refused connection. The kernel may give a closed port of
// its own range to the server of another test.
func StoppableListener(t testing.TB) net.Listener {
	t.Helper()
	address, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	return listener
}

// StoppableServer is httptest.NewServer on a [StoppableListener]. It is closed when the test ends.
func StoppableServer(t testing.TB, handler http.Handler) *httptest.Server {
	t.Helper()
	server := &httptest.Server{Listener: StoppableListener(t), Config: &http.Server{Handler: handler}}
	server.Start()
	t.Cleanup(server.Close)
	return server
}
