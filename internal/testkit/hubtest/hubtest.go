// Package hubtest runs whole hubs inside the test's process, on a fake clock.
//
// Test puts a test into a testing/synctest bubble with a network in memory. The hub is the real one: commands, Raft log, RocksDB,
// gateway, connectors and APIs. Time advances only when all of it is idle, so a 30 s timeout costs milliseconds and never races
// the test:
//
//	func TestTimeout(t *testing.T) {
//		hubtest.Test(t, func(t *testing.T) {
//			hub := hubtest.Start([]string{"dev", "--data", t.TempDir()}, log)
//			defer hub.Stop()
//			...
//		})
//	}
//
// Inside the bubble use this package's Listen, NewServer, FreeAddress and Dial, and HTTP clients on http.DefaultTransport or
// Transport. The network is process-wide, so these tests run one at a time and must not call t.Parallel.
//
// With HUBTEST=binary there is no bubble, and test/payments/dev runs the same tests against the binary in real time.
package hubtest

import (
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/memnet"
)

// current is the network of the running bubble, or nil.
var current *memnet.Network

// settleTime outlasts every timeout that a goroutine may still be waiting for when a test ends.
const settleTime = time.Hour

// Test runs f in a bubble.
func Test(t *testing.T, f func(t *testing.T)) {
	t.Helper()
	if os.Getenv("HUBTEST") == "binary" {
		t.Parallel()
		f(t)
		return
	}
	saveCPU(t)
	synctest.Test(t, func(t *testing.T) {
		current = &memnet.Network{}
		restore, transport := network.Replace(current), http.DefaultTransport
		http.DefaultTransport = Transport()
		t.Cleanup(func() {
			current.Close()
			time.Sleep(settleTime) // a goroutine that is left after this is a leak, which synctest reports
			restore()
			current, http.DefaultTransport = nil, transport
		})
		f(t)
	})
}

// Run runs f as a subtest in a bubble of its own. A bubble cannot have subtests.
func Run(t *testing.T, name string, f func(t *testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { Test(t, f) })
}

// InProcess reports whether the running test is in a bubble.
func InProcess() bool { return network.Replaced() }

// idleTimeout is below the hub's, as the security guide asks of clients. On a fake clock, a POST can otherwise take a connection
// at the very instant at which the hub closes it.
const idleTimeout = 10 * time.Second

// Transport returns a new HTTP transport on the test's network.
func Transport() *http.Transport {
	return &http.Transport{DialContext: network.Dialer(&net.Dialer{}), MaxIdleConnsPerHost: 128, IdleConnTimeout: idleTimeout}
}

// TLSClient returns an HTTP client on the test's network that makes a new handshake for every request.
func TLSClient(c *tls.Config) *http.Client {
	transport := Transport()
	transport.TLSClientConfig, transport.DisableKeepAlives = c, true
	return &http.Client{Timeout: testkit.Timeout, Transport: transport}
}

// Dial is sdk.Dial on the test's network.
func Dial(address string, options ...sdk.ClientOption) (*sdk.Client, error) {
	return sdk.Dial(address, append(options, sdk.WithGRPC(network.GRPC()))...)
}

// Listen opens a loopback listener on the test's network, and closes it when the test ends.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := network.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

// NewServer is httptest.NewServer on the test's network. The server is closed when the test ends.
func NewServer(t testing.TB, handler http.Handler) *httptest.Server {
	t.Helper()
	s := &httptest.Server{Listener: Listen(t), Config: &http.Server{Handler: handler}}
	s.Start()
	s.Client().Transport = Transport()
	t.Cleanup(s.Close)
	return s
}

// FreeAddress returns a loopback address that stays free, for a server that must keep its address over a restart.
func FreeAddress(t testing.TB) string {
	t.Helper()
	address, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	return address
}
