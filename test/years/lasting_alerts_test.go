//go:build slow

package years

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/alerttest"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// verifiedUntil would age in a repeated scrape, but not in a running hub.
var verifiedUntil = regexp.MustCompile(`(?m)^payhub_restore_verified_timestamp_seconds .*\n`)

// expectIfItLasts demands that exactly these alerts fire if the hub stays as it is for an hour. That hour would cost much CPU to run.
func (s *site) expectIfItLasts(alerts ...string) {
	s.t.Helper()
	time.Sleep(130 * time.Second) // The periodic jobs run.
	recording, metrics := s.scrape().recording, verifiedUntil.ReplaceAllString(s.metrics(), "")
	for range 61 * time.Minute / alerttest.Interval {
		recording.Add(metrics)
	}
	recording.Expect(alerts...)
}

func TestANeglectedHubAlerts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.start()
		s.runApproved(admin, "deploy "+filepath.Join(dev.Root(), "examples/standing-order")) // It has no grant.
		s.pass(9 * time.Hour)
		s.expectIfItLasts("IncidentsOpen")

		s.stop()
		time.Sleep(355 * day) // without renewed credentials
		s.start()
		settings, err := os.ReadFile(s.path("node-0/payhub.yaml"))
		must(t, err)
		edited := strings.Replace(string(settings), "retention: 168h", "retention: 200h", 1) // It needs a restart.
		must(t, os.WriteFile(s.path("node-0/payhub.yaml"), []byte(edited), 0o600))
		s.expectIfItLasts("IncidentsOpen", "WorkOverdue", "APIKeyExpires", "CertificateExpires", "SettingsNotInForce")
	})
}

func TestARailThatIsDownOrPausedAlerts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		rails := fmt.Sprintf("rails: [{id: failing, kind: http, url: %q}]", startWatchedServer(t).address)
		must(t, os.WriteFile(s.path("node-0/payhub.yaml"), s.withTenantSettings(rails), 0o600))
		s.open()
		const payout = `{"from":{"type":"MSISDN","id":%q},"to":{"type":"MSISDN","id":"254700000000","institution":"failing"},` +
			`"amount":"1.00","currency":"USD","expiresAt":%q}`
		s.post("/v1/payments", "payout", fmt.Sprintf(payout, s.payer, time.Now().Add(3*time.Hour).UTC().Format(time.RFC3339)))
		time.Sleep(10 * time.Second)
		s.pass(40 * time.Minute)
		s.expectIfItLasts("PlaceDown", "PlaceBacklogOld", "PaymentsStuck")

		s.act("rail pause failing --tenant greenbank")
		s.expectIfItLasts("PlaceDown", "PlaceBacklogOld", "PaymentsStuck", "RailPaused")

		certificate, err := tls.LoadX509KeyPair(s.path("users/admin.crt"), s.path("users/admin.key"))
		must(t, err)
		security := &tls.Config{Certificates: []tls.Certificate{certificate}}
		s.send(security, http.MethodPost, "https://"+managementAddress+"/actuator/partitions/pauseProcessing", "")
		s.expectIfItLasts("PlaceDown", "PaymentsStuck", "RailPaused", "NodePaused") // No worker polls the backlog.
	})
}

func TestALedgerThatWasSetBackAlerts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSite(t, "")
		s.open()
		s.stop()
		ledger := s.path("data/node-0/ledger-greenbank.db")
		old, err := os.ReadFile(ledger)
		must(t, err)
		s.start()
		s.pay()
		s.stop()
		must(t, os.WriteFile(ledger, old, 0o600))
		s.start()
		s.expectIfItLasts("LedgerStopped")
	})
}
