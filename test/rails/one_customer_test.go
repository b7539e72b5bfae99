//go:build integration || slow

package rails

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// startWith starts a hub whose rail acme is served by some routes. It pays every payout that they leave to it.
func startWith(t *testing.T, capabilities string, routes map[string]http.HandlerFunc) v1Client {
	mux := http.NewServeMux()
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"state":"done","providerReference":%q}`, r.URL.Path)
	})
	mux.HandleFunc("GET /capabilities", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"operations":["payout"],%s}`, capabilities)
	})
	for pattern, serve := range routes {
		mux.HandleFunc(pattern, serve)
	}
	tenants := fmt.Sprintf("[{id: greenbank, rails: [{id: acme, kind: http, url: %q}]}, bluebank]", hubtest.NewServer(t, mux).URL)
	green, _ := v1Clients(startDev(t, "--hub.tenants", tenants))
	return green
}

func TestFullWalletsHoldNoOtherWageBack(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const fullWallet = "254700000009"
		c := startWith(t, `"balance":true`, map[string]http.HandlerFunc{
			"GET /balance": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"amount":"9000","currency":"USD"}`) },
			"PUT /operations/{reference}": func(w http.ResponseWriter, r *http.Request) {
				var o order
				_ = json.NewDecoder(r.Body).Decode(&o)
				time.Sleep(time.Second)
				if o.Party["partyIdentifier"] == fullWallet {
					fmt.Fprint(w, `{"state":"rejected","halted":true,"scope":"amount","reason":"NOT_ENOUGH_FUNDS"}`)
					return
				}
				fmt.Fprintf(w, `{"state":"done","providerReference":%q}`, r.PathValue("reference"))
			},
		})
		time.Sleep(5 * time.Second) // The hub reads the balance.
		twenty := slices.Repeat([]string{v1Order(greenParty, walletParty, "1", "")}, 20)
		twenty[0] = v1Order(greenParty, strings.Replace(walletParty, wallet, fullWallet, 1), "1", "")
		c.call("POST /batches", "{"+v1Batch(slices.Repeat(twenty, 5))+"}", "Batch", nil)
		began := time.Now()
		c.expectBooks("green-1 905.00 (held 5.00)")
		if took := time.Since(began); took >= 30*time.Second {
			t.Errorf("the other wages took %s, so they have waited for a trial", took)
		}
		c.expectAt("/api/v1/work/items?kind=floatsLow", `"cause":"waiting"`, `"rows":5`, "NOT_ENOUGH_FUNDS")
	})
}

func TestASlowLookupSucceeds(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		c := startWith(t, `"partyLookup":true`, map[string]http.HandlerFunc{"GET /parties": func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(12 * time.Second)
			fmt.Fprint(w, `{"state":"done","name":"Ada Obi"}`)
		}})
		c.payment(createPayment, v1Order(greenParty, walletParty, "1", ""))
		c.expectBooks("green-1 999.00")
	})
}

func TestRateLimitedLookupsLeaveTheRailUp(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		limitedUntil := time.Now().Add(time.Minute)
		c := startWith(t, `"partyLookup":true`, map[string]http.HandlerFunc{"GET /parties": func(w http.ResponseWriter, _ *http.Request) {
			if time.Now().Before(limitedUntil) {
				w.WriteHeader(http.StatusTooManyRequests)
			}
			fmt.Fprint(w, `{"state":"done","name":"Ada Obi"}`)
		}})
		for range 5 {
			c.payment(createPayment, v1Order(greenParty, walletParty, "1", ""))
			time.Sleep(5 * time.Second)
		}
		if places := c.Ask(http.MethodGet, "/api/v1/places", "").Body; strings.Contains(places, `"state":"down"`) {
			t.Errorf("a place is down: %s", places)
		}
		c.expectBooks("green-1 995.00")
	})
}
