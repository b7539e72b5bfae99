//go:build integration || slow

package badday

import (
	"net/http"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

// devHub is one payhub dev on the fake clock.
type devHub struct {
	world       *World
	data        string
	moreTenants string
	flags       []string
	process     atomic.Pointer[dev.Process]
}

func begin(t *testing.T, seed uint64, flags ...string) (*Day, *devHub) {
	h := &devHub{world: NewWorld(t), data: t.TempDir(), flags: flags}
	h.start()
	engine, err := hubtest.Dial(h.process.Load().Addresses.GRPC)
	must(t, err)
	defer engine.Close()
	_, err = engine.Deploy(t.Context(), sdk.Resource{Name: "tariff.dmn", Content: Tariff})
	must(t, err)
	return h.world.Begin(h, seed), h
}

func (h *devHub) start() {
	flags := h.world.Flags("", "")
	flags[len(flags)-1] += h.moreTenants
	flags = append(flags, h.flags...)
	h.process.Store(dev.Start(h.world.t, h.data, append(flags, "--scheme-listen", "127.0.0.1:0")...))
}

// restart applies a change while the hub is stopped.
func (h *devHub) restart(change func()) {
	h.process.Load().End(syscall.SIGTERM)
	change()
	h.start()
}

func (h *devHub) Node() Node {
	a := h.process.Load().Addresses
	return Node{API: "http://" + a.HTTP, Callbacks: a.HTTP, Scheme: a.Scheme}
}

func (h *devHub) Do(as string, r *http.Request) (*http.Response, error) {
	r.Header.Set("X-Operator", as)
	return http.DefaultClient.Do(r)
}

func (h *devHub) Ledger(tenant string) string { return filepath.Join(h.data, "ledger-"+tenant+".db") }
