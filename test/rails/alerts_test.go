//go:build integration || slow

package rails

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAQuietRailStillAlertsOfItsPauseAfterAChangeOfSettings(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.onRail("pause", "acme")
		h.run("config", "apply", settingsFile(t, tenantsWith(acmeAt(h.adapter.url))))
		const paused = `payhub_rail_paused{rail="acme",tenant="greenbank"} 1`
		if !strings.Contains(h.Manage("/metrics").Body, paused) {
			t.Errorf("the metrics lack %s", paused)
		}
	})
}

func TestTheDoctorReportsARailWhileItIsDownOrPaused(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const unavailable = `{"state":"notSent","scope":"place","reason":"the bank is offline"}`
		h := start(t, setup{})
		h.adapter.respond(unavailable, unavailable)
		waiting := h.payOut("10")
		h.expectAt("/api/v1/doctor", "The place greenbank/acme is down: the bank is offline.")
		h.adapter.respond(done, none)
		h.await(waiting, "COMMITTED")
		if found := h.Ask(http.MethodGet, "/api/v1/doctor", "").Body; strings.Contains(found, `"check":"places"`) {
			t.Errorf("a rail that works is reported: %s", found)
		}
		h.onRail("pause", "acme")
		h.expectAt("/api/v1/doctor", "The rail greenbank/acme is paused.")
	})
}

func TestTheDoctorReportsALowFloat(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		_, rail := mpesaRail(t, 900, `, lowBalance: "960 KES"`)
		startKenya(t, 100, rail, "").expectAt("/api/v1/doctor", "mpesa is below its lowBalance.")
	})
}
