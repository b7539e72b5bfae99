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

// rename restarts the hub with the adapter under other ids.
func (h *hub) rename(ids ...string) {
	h.End(syscall.SIGTERM)
	url := h.adapter.url
	var rails []string
	for _, id := range ids {
		rails = append(rails, fmt.Sprintf("{id: %s, kind: http, url: %q, incomingKeys: [%q]}", id, url, incomingKey+id))
	}
	tenants := fmt.Sprintf("[{id: greenbank, rails: [%s]}, bluebank]", strings.Join(rails, ", "))
	h.Process = dev.StartCommand(h.t, h.Data, "dev", "--data", h.Data, "--hub.tenants", tenants)
}

// reportOn reports an incoming payment on a rail that rename has configured.
func (h *hub) reportOn(rail, body string) dev.Answer {
	return h.Ask(http.MethodPost, "/rails/incoming/greenbank/"+rail, body, asJSON, "Authorization: Bearer "+incomingKey+rail)
}

func TestACopiedAdapterDoesNotLoseAPaymentSilently(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.rename("acme", "copy")
		body := incomingBody("R-1", `"account":"green-1"`, "25")
		first := h.accepted(h.reportOn("acme", body))
		if h.accepted(h.reportOn("copy", body)) != first {
			t.Error("the same report over a second rail is a new payment")
		}
		for _, other := range []string{strings.Replace(body, "green-1", "green-shop", 1), strings.Replace(body, "2547", "2541", 1)} {
			a := h.reportOn("copy", other)
			if a.Status != http.StatusConflict || !strings.Contains(a.Body, "the rail acme has the same issuer") {
				t.Errorf("%s gets %d %s", other, a.Status, a.Body)
			}
		}
		h.expectBooks("green-1 1025.00")
	})
}

func TestARenamedAdapterCreditsNoReceiptAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const account = `"account":"green-1"`
		h := start(t, setup{})
		first := h.accepted(h.report("R-1", account, "25"))
		h.expectBooks("green-1 1025.00")

		h.rename("apex")
		report := func(receipt, amount string) string {
			return h.accepted(h.reportOn("apex", incomingBody(receipt, account, amount)))
		}
		if report("R-1", "25") != first {
			t.Fatal("the old receipt is a new payment")
		}
		report("R-2", "3")
		h.expectBooks("green-1 1028.00")
	})
}

func TestAnAdapterWithoutAnIssuerReportsNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{noIssuer: true})
		if a := h.report("R-1", `"account":"green-1"`, "25"); a.Status != http.StatusServiceUnavailable || !strings.Contains(a.Body, "issuer") {
			t.Errorf("the report gets %d %s", a.Status, a.Body)
		}
	})
}

func TestTheDoctorReportsARemovedRailWithOpenPayments(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		findings := func() string { return h.Ask(http.MethodGet, "/api/v1/doctor", "").Body }
		h.await(h.payOut("5"), "COMMITTED")
		h.adapter.respond(pending, pending)
		id := h.payOut("10")
		h.expectAt("/api/v1/transfers?state=RESERVED", id)
		if found := findings(); strings.Contains(found, `"check":"rails"`) {
			t.Errorf("a configured rail is reported: %s", found)
		}

		h.rename("apex")
		h.expectAt("/api/v1/doctor",
			`"check":"rails","level":"error","problem":"Tenant greenbank has no rail acme, which has open payments (1)."`)

		h.adapter.respond(done, done)
		h.rename("acme")
		h.await(id, "COMMITTED")
		h.expectAt("/api/v1/transfers?state=COMMITTED", id)
		h.rename("apex")
		if found := findings(); strings.Contains(found, `"check":"rails"`) {
			t.Errorf("a rail without open payments is reported: %s", found)
		}
	})
}
