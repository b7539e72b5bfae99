//go:build integration || slow

package scenarios_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// onScheme are two sites of the same DFSPs on a simulated Mojaloop scheme, that know each other. The scheme sends what is for the
// payer's bank to site green, and what is for the payee's to site blue, wherever a payment lives.
func onScheme(t *testing.T) (blue, green *site, scheme *simhub.Hub) {
	t.Helper()
	return onSchemeWith(t, map[string]string{})
}

// patient are times with which no flow asks again, which would hide an answer that was lost.
var patient = map[string]string{"partyTimeout": "5m", "quoteTimeout": "5m", "transferTimeout": "5m"}

// onSchemeWith is onScheme with the tenants' times.
func onSchemeWith(t *testing.T, times map[string]string) (blue, green *site, scheme *simhub.Hub) {
	t.Helper()
	scheme, err := simhub.New(simhub.Options{Seed: 1, Unsigned: true})
	if err != nil {
		t.Fatal(err)
	}
	server := hubtest.NewServer(t, scheme.Handler())
	running, stop := context.WithCancel(context.Background())
	var ended sync.WaitGroup
	ended.Go(func() { scheme.Run(running) })
	t.Cleanup(func() {
		stop()
		ended.Wait()
		server.Close()
	})
	var tenants []map[string]any
	for _, bank := range []string{dev.PayerBank, dev.PayeeBank} {
		tenants = append(tenants, map[string]any{"id": bank, "scheme": "mojaloop", "times": times, "mojaloop": map[string]any{"hub": server.URL, "version": "1.1"}})
	}
	text, err := json.Marshal(tenants)
	if err != nil {
		t.Fatal(err)
	}
	blue, green = newSite(t), newSite(t)
	blue.run("--hub.tenants", string(text), "--scheme-listen", hubtest.FreeAddress(t), "--hub.peers", "["+green.peer("green")+"]")
	green.run("--hub.tenants", string(text), "--scheme-listen", hubtest.FreeAddress(t), "--hub.peers", "["+blue.peer("blue")+"]")
	route(t, scheme, dev.PayerBank, green.Addresses.Scheme)
	route(t, scheme, dev.PayeeBank, blue.Addresses.Scheme)
	scheme.RegisterParty("MSISDN", dev.Payer, "", dev.PayerBank)
	scheme.RegisterParty("MSISDN", dev.Payee, "", dev.PayeeBank)
	return blue, green, scheme
}

// route has the scheme send what is for a bank to an address from now on.
func route(t *testing.T, scheme *simhub.Hub, bank, address string) {
	t.Helper()
	if err := scheme.Register(simhub.Participant{FSPID: bank, URL: "http://" + address + "/fspiop/" + bank}); err != nil {
		t.Fatal(err)
	}
}

// intercept has the scheme send what is for a bank to a handler of the test.
func intercept(t *testing.T, scheme *simhub.Hub, bank string, handler http.HandlerFunc) {
	t.Helper()
	server := hubtest.NewServer(t, handler)
	route(t, scheme, bank, server.Listener.Addr().String())
}

// fromScheme passes a request of the scheme on to a site.
func (s *site) fromScheme(w http.ResponseWriter, r *http.Request) {
	httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: s.Addresses.Scheme}).ServeHTTP(w, r)
}

// delivered counts the requests with a method that the scheme has delivered to a path and below.
func delivered(scheme *simhub.Hub, method, path string) (n int) {
	for _, e := range scheme.Trace().Events(0) {
		if e.What == "delivered" && e.Method == method && strings.HasPrefix(e.Path, path) {
			n++
		}
	}
	return n
}

// Where the money is when the payer's bank is at one site and the payee's at the other, and one payment was made.
const (
	debited  = "green 989.50 (held 0.00), blue 0.00"
	credited = given
)

// committed waits until a payment is committed.
func (s *site) committed(id string) {
	s.t.Helper()
	s.eventually("the payment is committed", func() (string, bool) {
		a := s.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayerBank)
		return a.Body, strings.Contains(a.Body, `"COMMITTED"`)
	})
}

// outcomes lists what became of the messages that a site received.
func (s *site) outcomes() (all []string) {
	s.t.Helper()
	var list struct {
		Items []struct{ Name, Outcome string }
	}
	s.Ask(http.MethodGet, "/api/v1/inbox?limit=1000", "").JSON(s.t, &list)
	for _, i := range list.Items {
		all = append(all, i.Name+" "+i.Outcome)
	}
	return all
}

// N1 on a real protocol: a payment of site blue, and the scheme calls site green with every answer to it.
func TestN1_WrongEngineOnMojaloop(t *testing.T) {
	hubtest.Run(t, "every callback is handed over", func(t *testing.T) {
		blue, green, _ := onScheme(t)
		id := blue.Begin("one", dev.TransferBody("10.50", "USD"))
		blue.committed(id)
		blue.money(paid)
		green.money(untouched)
		green.eventually("all were handed over", func() (string, bool) {
			all := strings.Join(green.outcomes(), ", ")
			return all, strings.Count(all, string(contract.InboxForwarded)) == 3 && strings.Count(all, ",") == 2
		})
	})
	hubtest.Run(t, "the owner is killed when the transfer has been sent, and settles it when it is back", func(t *testing.T) {
		blue, green, scheme := onScheme(t)
		late := simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank, Delay: "1s", Count: 1}
		if _, err := scheme.Faults().Add(late); err != nil {
			t.Fatal(err)
		}
		id := blue.Begin("one", dev.TransferBody("10.50", "USD"))
		blue.eventually("the scheme has committed", func() (string, bool) { return "", scheme.Faults().List()[0].Hit == 1 })
		blue.End(syscall.SIGKILL)
		green.eventually("the answer waits at green", func() (string, bool) {
			all := strings.Join(green.outcomes(), ", ")
			return all, strings.Contains(all, "mojaloop.transfers buffered")
		})
		blue.run(blue.args...)
		blue.committed(id)
		blue.money(paid)
		green.money(untouched)
	})
}
