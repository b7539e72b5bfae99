//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAStatementIsReadFromItsRail(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		a := &adapter{onSend: done, capabilities: `{"operations":["payout"],"statement":true}`}
		var secondPages atomic.Int32
		server := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Path != "/statement":
				a.ServeHTTP(w, r)
			case !strings.HasPrefix(r.FormValue("from"), time.Now().UTC().Format(time.DateOnly)): // the daily run is about an earlier day
				fmt.Fprint(w, `{"movements":[]}`)
			case r.FormValue("after") == "":
				fmt.Fprint(w, `{"movements":[{"kind":"payment","providerReference":"R-1","amount":{"amount":"-10","currency":"USD"}}],"next":"2"}`)
			case secondPages.Add(1)%3 != 0:
				w.WriteHeader(http.StatusBadGateway)
			default:
				fmt.Fprint(w, `{"movements":[{"kind":"charge","original":"R-1","amount":{"amount":"-0.20","currency":"USD"}}]}`)
			}
		}))
		const tenants = `[{id: greenbank, reconciliation: {daily: "02:00", maxExplained: {charge: {USD: "1.00"}}}, ` +
			`rails: [{id: acme, kind: http, url: %q}]}, bluebank]`
		h := startDev(t, "--hub.tenants", fmt.Sprintf(tenants, server.URL))
		id := h.payOut("10")
		h.await(id, "COMMITTED")
		out := h.run("reconcile", "--tenant", "greenbank", "--date", time.Now().UTC().Format(time.DateOnly), "--rail", "acme", "-o", "json")
		if !strings.Contains(out, "CLEAN") || !strings.Contains(out, "-0.20") {
			t.Errorf("the report is %s", out)
		}
		record := h.Ask(http.MethodGet, "/api/v1/transfers/"+id+"/record", "")
		if record.Status != http.StatusOK || strings.Contains(record.Body, `"refundable"`) {
			t.Errorf("the record of a payout is %d %s", record.Status, record.Body)
		}
		h.expectAt("/api/v1/reconciliations", "daily-greenbank@acme-")
	})
}
