//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func push(h *hub, body string, want int) {
	h.t.Helper()
	if a := h.Ask(http.MethodPost, "/rails/results/greenbank/acme", body, asJSON, "Authorization: Bearer "+incomingKey); a.Status != want {
		h.t.Fatalf("the push %s gets %d %s, want %d", body, a.Status, a.Body, want)
	}
}

// pendingPayout pays 10 USD, which the provider accepts under a reference of its own.
func pendingPayout(h *hub, providerReference string) (id string) {
	h.t.Helper()
	accepted := strings.Replace(pending, "R-1", providerReference, 1)
	h.adapter.respond(accepted, accepted)
	id = h.payOut("10")
	h.expectAt("/api/v1/transfers/"+id, providerReference)
	return id
}

func TestAnAdapterPushesResults(t *testing.T) {
	withHub(t, "its provider has no query", setup{can: `,"noQuery":true`}, func(h *hub) {
		id := pendingPayout(h, "P-1")
		push(h, fmt.Sprintf(`{"reference":%q,"state":"done"}`, h.awaitOrder().ShortReference), http.StatusOK)
		h.await(id, "COMMITTED")
		for range 2 {
			push(h, `{"providerReference":"P-1","state":"returned"}`, http.StatusOK)
			h.expectReturns(id, "[{booked}]")
		}

		id = pendingPayout(h, "P-2")
		push(h, `{"providerReference":"P-2","state":"rejected"}`, http.StatusOK)
		h.await(id, "ABORTED")

		id = pendingPayout(h, "P-3")
		push(h, `{"reference":"`+id+`:payout","state":"done","amount":{"amount":"9","currency":"USD"}}`, http.StatusOK)
		h.Await(id, inDoubt("the provider reports 9.00 USD"))

		// This one overtakes the response that has its reference.
		push(h, `{"providerReference":"P-4","state":"done","amount":{"amount":"10","currency":"USD"}}`, http.StatusAccepted)
		id = pendingPayout(h, "P-4")
		pendingPayout(h, "twice")
		pendingPayout(h, "twice")
		push(h, `{"providerReference":"twice","state":"done"}`, http.StatusAccepted)
		time.Sleep(35 * time.Second)
		h.await(id, "COMMITTED")
		h.expectAt("/api/v1/inbox?open=true", "rail.result")
		h.expectBooks("green-1 990.00 (held 30.00)")
		if _, queries := h.adapter.seen(); queries > 0 {
			h.t.Errorf("the adapter got %d queries", queries)
		}
	})
	withHub(t, "its provider has a query", setup{rail: ", pollEvery: 1h"}, func(h *hub) {
		id := pendingPayout(h, "R-1")
		push(h, `{"providerReference":"R-1","state":"rejected"}`, http.StatusOK)
		h.await(id, "ABORTED")
		h.adapter.respond(done, done)
		push(h, `{"providerReference":"R-1"}`, http.StatusOK)
		h.await(id, "COMMITTED")

		elsewhere := h.Begin("other", payoutBody("simrail", wallet, "1"))
		h.await(elsewhere, "COMMITTED")
		push(h, `{"reference":"`+elsewhere+`:payout","state":"returned"}`, http.StatusAccepted)
		for _, body := range []string{`[]`, `{"state":"done"}`, `{"reference":"a","state":"none"}`, `{"reference":"a","state":"paid"}`} {
			push(h, body, http.StatusBadRequest)
		}
		if a := h.Ask(http.MethodPost, "/rails/results/greenbank/acme", done, asJSON); a.Status != http.StatusUnauthorized {
			h.t.Errorf("a push without a key gets %d", a.Status)
		}
		h.expectBooks("green-1 989.00")
	})
}

func TestAStatementNamesAPayoutByItsShortReference(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		mux := http.NewServeMux()
		mux.Handle("/", &adapter{onSend: done, capabilities: `{"operations":["payout"],"statement":true}`})
		const tenants = `[{id: greenbank, rails: [{id: acme, kind: http, url: %q}]}, bluebank]`
		h := startDev(t, "--hub.tenants", fmt.Sprintf(tenants, hubtest.NewServer(t, mux).URL))
		id := h.payOut("10")
		mux.HandleFunc("/statement", func(w http.ResponseWriter, _ *http.Request) {
			const page = `{"movements":[{"kind":"payment","reference":%q,"amount":{"amount":"-10","currency":"USD"}}]}`
			fmt.Fprintf(w, page, rail.ShortReference(id+":payout"))
		})
		h.expectAt("/api/v1/transfers?state=COMMITTED", id)
		out := h.run("reconcile", "--tenant", "greenbank", "--date", time.Now().UTC().Format(time.DateOnly), "--rail", "acme", "-o", "json")
		if !strings.Contains(out, "CLEAN") {
			t.Errorf("the report is %s", out)
		}
	})
}
