//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// address is a public name that a DFSP can point at another hub.
type address struct {
	url string
	hub atomic.Pointer[hub]
}

func newAddress(t *testing.T) *address {
	a, transport := &address{}, hubtest.Transport()
	t.Cleanup(transport.CloseIdleConnections)
	a.url = hubtest.NewServer(t, &httputil.ReverseProxy{Transport: transport, Rewrite: func(r *httputil.ProxyRequest) {
		if h := a.hub.Load(); h != nil {
			r.Out.URL.Scheme, r.Out.URL.Host, r.Out.Host = "http", h.Addresses.HTTP, ""
		}
	}}).URL
	return a
}

// newPeer returns the key file of a hub, and the setting by which another hub knows it.
func newPeer(t *testing.T, name string, at *address) (keyFile, peers string) {
	data := testkit.SigningKey(t, t.TempDir(), "hub.key")
	printed := dev.Run(t, nil, "inbox", "key", "--data", data)
	return filepath.Join(data, "hub.key"), fmt.Sprintf("[{name: %s, url: %q, publicKey: %q}]", name, at.url, strings.TrimSpace(printed.Out))
}

// M-PESA gives outcomes only in callbacks, so the old hub's payouts end only if the new hub forwards them.
func TestADFSPMovesToANewHubWithPayoutsOpen(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const payouts = 40
		provider, rail := mpesaRail(t, 1000, "")
		public, oldAt, newAt := newAddress(t), newAddress(t), newAddress(t)
		oldKey, oldPeer := newPeer(t, "old", oldAt)
		newKey, nextPeer := newPeer(t, "new", newAt)
		old := startKenya(t, 500, rail, "", "--callbacks.url", public.url, "--hub.key", oldKey, "--hub.peers", nextPeer)
		next := startKenya(t, 500, rail, "", "--callbacks.url", public.url, "--hub.key", newKey, "--hub.peers", oldPeer)
		oldAt.hub.Store(old)
		newAt.hub.Store(next)
		public.hub.Store(next)
		next.payments = payouts

		for i := range payouts {
			phone := "25470000" + []string{"0000", "0002", "0006", "0007"}[i%4] // a quarter is rejected
			old.payWage("mpesa", phone, 10)
			next.payWage("mpesa", phone, 10)
		}
		time.Sleep(40 * time.Second)
		for _, h := range []*hub{old, next} {
			h.expectBooks("green-1 1000.00, wages 200.00")
			h.expectAt("/api/v1/inbox?open=true", `"items":[]`)
		}
		if paid := len(provider.Transactions()); paid != 60 {
			t.Errorf("M-PESA has made %d payouts", paid)
		}
	})
}

func TestACallbackWithoutItsPaymentGoesToAnOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		id := h.payOut("10")
		path := strings.TrimPrefix(h.awaitOrder().CallbackURL, "http://"+h.Addresses.HTTP)
		token := filepath.Base(path)

		if a := startDev(t).Ask(http.MethodPost, path, done, asJSON); a.Status != http.StatusNotFound {
			t.Errorf("a hub with another key gives %d", a.Status)
		}
		restored := startDev(t, "--hub.key", filepath.Join(h.Data, "hub.key"))
		for range 2 {
			if a := restored.Ask(http.MethodPost, path, `{"echo":"`+path+`","SecurityCredential":"c2VjcmV0"}`, asJSON); a.Status != http.StatusOK {
				t.Errorf("a hub that has lost the payment gives %d", a.Status)
			}
		}
		time.Sleep(40 * time.Second)
		var open struct{ Items []struct{ Key string } }
		restored.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").JSON(t, &open)
		if len(open.Items) != 1 {
			t.Fatalf("the open messages are %+v", open)
		}
		shown := restored.Ask(http.MethodGet, "/api/v1/inbox/"+open.Items[0].Key, "").Body + restored.Log()
		if !strings.Contains(shown, id+":payout") || strings.Contains(shown, token) || strings.Contains(shown, "c2VjcmV0") {
			t.Errorf("an operator sees %s", shown)
		}
	})
}

func TestACallbackAddressOutlivesItsKey(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.await(h.payOut("10"), "COMMITTED")
		path := strings.TrimPrefix(h.awaitOrder().CallbackURL, "http://"+h.Addresses.HTTP)
		if err := os.Remove(filepath.Join(h.Data, "hub.key")); err != nil {
			t.Fatal(err)
		}
		h.rename("acme")
		h.adapter.respond(done, returned("A", "10"))
		h.Ask(http.MethodPost, path, "", asJSON)
		h.expectBooks("green-1 1000.00")
	})
}
