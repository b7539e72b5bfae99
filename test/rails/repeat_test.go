//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func (h *hub) post(path, key, body string) dev.Answer {
	h.t.Helper()
	return h.Ask(http.MethodPost, path, body, asJSON, asGreenbank, "X-CorrelationID: "+key)
}

// reroute restarts the hub with one rail, apex, that takes the numbers which begin with 277.
func (h *hub) reroute() {
	h.End(syscall.SIGTERM)
	tenants := fmt.Sprintf(`[{id: greenbank, rails: [{id: apex, kind: http, url: %q}], routes: [{prefix: "277", rails: [apex]}]}, bluebank]`,
		hubtest.NewServer(h.t, h.adapter).URL)
	h.Process = dev.StartCommand(h.t, h.Data, "dev", "--data", h.Data, "--hub.tenants", tenants)
}

func TestARepeatGetsItsFirstResponseAfterAChangeOfRoutes(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		cases := []struct {
			name, body  string
			otherAmount int
		}{
			{"its route is removed", payoutBody("", wallet, "10"), http.StatusConflict},
			{"its rail is removed", payoutBody("acme", wallet, "10"), http.StatusBadRequest},
			{"a new route matches", dev.TransferBody("10", "USD"), http.StatusConflict},
		}
		h, _ := startRouted(t, "")
		first := map[string]string{}
		for _, c := range cases {
			first[c.name] = h.Begin(c.name, c.body)
			h.await(first[c.name], "COMMITTED")
		}
		h.reroute()
		for _, c := range cases {
			if a := h.post("/channel/transfer", c.name, c.body); a.Status != http.StatusOK || !strings.Contains(a.Body, first[c.name]) {
				t.Errorf("%s: the repeat gets %d %s", c.name, a.Status, a.Body)
			}
			if a := h.post("/channel/transfer", c.name, strings.Replace(c.body, `"10"`, `"11"`, 1)); a.Status != c.otherAmount {
				t.Errorf("%s: another amount gets %d %s", c.name, a.Status, a.Body)
			}
		}
		h.expectBooks("green-1 970.00")
	})
}
