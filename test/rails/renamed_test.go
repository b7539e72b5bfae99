package rails

import (
	"fmt"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// rename restarts the hub with the adapter under another id.
func (h *hub) rename(id string) {
	h.End(syscall.SIGTERM)
	tenants := fmt.Sprintf("[{id: greenbank, rails: [{id: %s, kind: http, url: %q, incomingKeys: [%q]}]}, bluebank]",
		id, hubtest.NewServer(h.t, h.adapter).URL, incomingKey)
	h.Process = dev.StartCommand(h.t, h.Data, "dev", "--data", h.Data, "--hub.tenants", tenants)
}

func TestARenamedAdapterCreditsNoReceiptAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const account = `"account":"green-1"`
		h := start(t, setup{})
		first := h.accepted(h.report("R-1", account, "25"))
		h.expectBooks("green-1 1025.00")

		h.rename("apex")
		report := func(receipt, amount string) string {
			body := incomingBody(receipt, account, amount)
			return h.accepted(h.Ask(http.MethodPost, "/rails/incoming/greenbank/apex", body, asJSON, "Authorization: Bearer "+incomingKey))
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
	testkit.Integration(t)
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
