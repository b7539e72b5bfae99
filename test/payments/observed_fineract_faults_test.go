//go:build integration || slow

package payments_test

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestABookingThatKeepsFailingRaisesAnIncident(t *testing.T) {
	for code, status := range map[string]int{
		"error.msg.fixeddepositaccount.account.trasaction.withdraw.notallowed": http.StatusServiceUnavailable,
		"error.msg.unlisted": http.StatusForbidden,
	} {
		hubtest.Run(t, code, func(t *testing.T) {
			var repaired atomic.Bool
			flags := interceptFineract(t, func(_ *fineractdouble.Server, w http.ResponseWriter) bool {
				if repaired.Load() {
					return false
				}
				w.WriteHeader(status)
				_, _ = io.WriteString(w, `{"userMessageGlobalisationCode":"error.msg.platform","errors":[`+
					`{"defaultUserMessage":"Not for Ada","userMessageGlobalisationCode":"`+code+`"}]}`)
				return true
			})
			p := dev.StartWithoutLegs(t, "", flags...)
			incidents := func() string { return string(p.Ask(http.MethodGet, "/api/v1/incidents", "").Body) }
			id := p.Begin("failing", dev.TransferBody("7.00", "USD"))
			time.Sleep(time.Minute)
			reason := p.Show(id).ErrorInformation.ErrorDescription
			if !strings.Contains(reason, code) || strings.Contains(reason, "Ada") || strings.Contains(incidents(), code) {
				t.Errorf("after a minute the reason is %q, and the incidents are %s", reason, incidents())
			}
			time.Sleep(8 * time.Minute)
			if got := incidents(); !strings.Contains(got, code) || strings.Contains(got, "Ada") {
				t.Fatalf("the incidents are %s, want one with Fineract's code", got)
			}

			// A retry that fails again leaves the payment open to a decision.
			operate(t, p, id, "retry", `{"reason":"try again"}`)
			time.Sleep(time.Minute)
			repaired.Store(true)
			operate(t, p, id, "decide", `{"decision":"retry","reason":"repaired"}`)
			time.Sleep(2 * time.Second)
			if shown := p.Show(id); shown.TransferState != "COMMITTED" {
				t.Errorf("after the repair: %+v", shown)
			}
		})
	}
}
