//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	cash "github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// startOnFineract starts a hub whose payer is at a simulated Fineract. intercept sees each booking first, and reports whether it
// has responded.
func startOnFineract(t *testing.T, intercept func(*fineractdouble.Server, http.ResponseWriter) bool, flags ...string) *dev.Process {
	return dev.Start(t, "", append(flags, interceptFineract(t, intercept)...)...)
}

// interceptFineract starts only the Fineract of startOnFineract, and returns the flags of a hub that uses it.
func interceptFineract(t *testing.T, intercept func(*fineractdouble.Server, http.ResponseWriter) bool) []string {
	core := fineractdouble.New(fineractdouble.Options{Tenants: []string{dev.PayerBank}, User: "hub", Password: "hub"})
	if err := core.OpenAccount(fineractdouble.Account{
		Tenant: dev.PayerBank, ExternalID: "payer", Holder: "Ada", Opening: cash.Amount{Minor: 100_000, Currency: "USD"},
		Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: dev.Payer}},
	}); err != nil {
		t.Fatal(err)
	}
	server := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("action") != "CREATE" || !intercept(core, w) {
			core.ServeHTTP(w, r)
		}
	}))
	const tenants = "[{id: greenbank, accountSystem: {kind: fineract, url: %q, tenant: greenbank, user: hub, password: hub}}, bluebank]"
	return []string{"--hub.tenants", fmt.Sprintf(tenants, server.URL+fineractdouble.Root)}
}

func operate(t *testing.T, p *dev.Process, id, action, body string) {
	t.Helper()
	if a := p.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/"+action, body, "Content-Type: application/json"); a.Status/100 != 2 {
		t.Fatalf("%s: %d %s", action, a.Status, a.Body)
	}
}

func TestAPaymentFinishesAfterFineractWasKilled(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var killed atomic.Bool
		p := startOnFineract(t, func(core *fineractdouble.Server, _ http.ResponseWriter) bool {
			if !killed.Swap(true) {
				core.Inject(fineractdouble.FaultCrash)
			}
			return false
		})
		id := p.Begin("killed", dev.TransferBody("7.00", "USD"))
		time.Sleep(2 * time.Minute)
		if shown := p.Show(id); shown.TransferState != "COMMITTED" {
			t.Errorf("after two minutes: %+v", shown)
		}
	})
}

func TestTheDecisionRetrySendsAtOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		setFaults(t, p,
			dev.Fault{Kind: "error-5xx", Target: "greenbank/book", Share: 1},
			dev.Fault{Kind: "error-5xx", Target: "greenbank/status", Share: 1})
		id := p.Begin("retry", dev.TransferBody("7.00", "USD"))
		time.Sleep(100 * time.Second) // the backoff is 80 seconds by now
		setFaults(t, p)
		operate(t, p, id, "decide", `{"decision":"retry","reason":"the outage is over"}`)
		time.Sleep(2 * time.Second)
		expectMoney(t, p, money(700))
	})
}

func TestABookingThatKeepsFailingShowsItsCodeAndCanBeRetried(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var repaired atomic.Bool
		p := startOnFineract(t, func(_ *fineractdouble.Server, w http.ResponseWriter) bool {
			if repaired.Load() {
				return false
			}
			http.Error(w, `{"userMessageGlobalisationCode":"error.msg.unlisted"}`, http.StatusForbidden)
			return true
		})
		id := p.Begin("failing", dev.TransferBody("7.00", "USD"))
		time.Sleep(time.Minute)
		if shown := p.Show(id); shown.Code() != "IN_DOUBT" || !strings.Contains(shown.ErrorInformation.ErrorDescription, "error.msg.unlisted") {
			t.Errorf("after a minute: %+v", shown.ErrorInformation)
		}
		repaired.Store(true)
		operate(t, p, id, "decide", `{"decision":"retry","reason":"repaired"}`)
		if end, _ := p.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("after the repair: %+v", end)
		}
	})
}
