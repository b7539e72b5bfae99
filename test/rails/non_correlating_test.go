//go:build integration || slow

package rails

import (
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// pollEvery is longer than a test waits for an outcome, so that only a callback can bring one.
const pollEvery = 8 * time.Minute

// openPayout is a pending payout of 10.00.
type openPayout struct {
	*hub
	id, callbackPath string
}

func startOpenPayout(t *testing.T, begin func(*hub)) openPayout {
	h := start(t, setup{rail: ", pollEvery: " + pollEvery.String()})
	h.adapter.respond(pending, pending)
	begin(h)
	sent := h.awaitOrder()
	time.Sleep(time.Second)
	id, _, _ := strings.Cut(sent.Reference, ":")
	return openPayout{h, id, strings.TrimPrefix(sent.CallbackURL, "http://"+h.Addresses.HTTP)}
}

// ends lets the rail reach an outcome and call back. The body is empty: only the address names the payment.
func (p openPayout) ends(outcome string) {
	p.t.Helper()
	p.adapter.respond(pending, outcome)
	if a := p.Ask(http.MethodPost, p.callbackPath, ""); a.Status != http.StatusOK {
		p.t.Errorf("the callback gives %d %s", a.Status, a.Body)
	}
}

// expectPaidOnce expects open work only if the caller has been told of a failure.
func (p openPayout) expectPaidOnce(wasAborted bool) {
	p.t.Helper()
	p.await(p.id, "COMMITTED")
	time.Sleep(5 * time.Second)
	p.expectBooks("green-1 990.00")
	p.expectSends(1)
	if wasAborted {
		p.expectAt("/api/v1/inbox?open=true", `"name":"payment.succeeded-late"`)
	} else {
		p.expectAt("/api/v1/inbox?open=true", `"items":[]`)
	}
}

// The numbers are those of docs/concepts/payment-lifecycle.md. N1 is TestADFSPMovesToANewHubWithPayoutsOpen.
func TestNonCorrelatingCallbacks(t *testing.T) {
	for _, c := range []struct {
		name string
		play func(openPayout)
	}{
		{"N2 late success", func(p openPayout) {
			time.Sleep(4 * time.Minute)
			p.ends(done)
		}},
		{"N3 success after the release", func(p openPayout) {
			p.ends(rejected)
			p.await(p.id, "ABORTED")
			p.expectBooks("green-1 1000.00")
			p.ends(done)
		}},
		{"N5 second result", func(p openPayout) {
			p.ends(pending)
			time.Sleep(time.Second)
			p.expectBooks("green-1 1000.00 (held 10.00)")
			p.ends(done)
			p.await(p.id, "COMMITTED")
			p.ends(done)
		}},
		{"N6 no id in the message", func(p openPayout) { p.ends(done) }},
		{"N7 restart", func(p openPayout) {
			tenants := "[{id: greenbank, rails: [{id: acme, kind: http, pollEvery: 1h, url: '" + p.adapter.url + "'}]}, bluebank]"
			p.End(syscall.SIGKILL)
			p.Process = dev.Start(p.t, p.Data, "--hub.tenants", tenants)
			p.ends(done)
		}},
		{"N8 the query after a callback fails", func(p openPayout) {
			p.ends(lost)
			time.Sleep(20 * time.Second)
			p.adapter.respond(pending, done)
			time.Sleep(pollEvery)
		}},
		{"N11 copies", func(p openPayout) {
			var copies sync.WaitGroup
			for range 10 {
				copies.Go(func() { p.ends(done) })
			}
			copies.Wait()
		}},
		{"N13 a decision for no payment", func(p openPayout) {
			a := p.Ask(http.MethodPost, "/api/v1/transfers/unknown/decide", `{"decision":"rejected","reason":"test"}`, asJSON)
			if a.Status != http.StatusNotFound {
				p.t.Errorf("the decision gives %d %s", a.Status, a.Body)
			}
			p.ends(done)
		}},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			p := startOpenPayout(t, func(h *hub) { h.payOut("10") })
			c.play(p)
			p.expectPaidOnce(strings.HasPrefix(c.name, "N3 "))
		})
	}

	hubtest.Run(t, "N14 result for a finished batch", func(t *testing.T) {
		var batch struct{ PollingPath string }
		p := startOpenPayout(t, func(h *hub) {
			rows := `[{"requestId":"1","debitParty":[{"key":"msisdn","value":"` + dev.Payer + `"}],"payeeDfspId":"acme",` +
				`"creditParty":[{"key":"msisdn","value":"` + wallet + `"}],"amount":"10","currency":"USD"}]`
			h.Ask(http.MethodPost, "/batchtransactions", rows, asJSON, asGreenbank, "X-CorrelationID: b1").JSON(t, &batch)
		})
		p.ends(rejected)
		p.expectAt(batch.PollingPath, `"failed":1,`, `"status":"COMPLETED"`)
		p.ends(done)
		p.expectPaidOnce(true)
		p.expectAt(batch.PollingPath, `"successful":1,`, `"failed":0,`)
	})

	hubtest.Run(t, "N4 callback before the response", func(t *testing.T) {
		provider, rail := mpesaRail(t, 100, ", pollEvery: 1h")
		h := startKenya(t, 100, rail, "")
		h.await(h.payWage("mpesa", "254700000007", 10), "COMMITTED")
		h.expectBooks("green-1 1000.00, wages 90.00")
		if paid := provider.Transactions(); len(paid) != 1 {
			t.Errorf("M-PESA has paid %+v", paid)
		}
	})
}

func TestNonCorrelatingIncomingMoney(t *testing.T) {
	for _, c := range []struct {
		name, phone, typed string
		validated          bool
		books              string
	}{
		{"N9 reported twice", "254700000007", "L7", true, "loan-7 10.00"},
		{"N10 confirmed without a validation", "254700000000", "L7", false, "loan-7 10.00"},
		{"N15 unknown account", "254700000000", "L8", false, "suspense 10.00"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			provider, rail := mpesaRail(t, 0, loanRule)
			h := startKenya(t, 0, rail, "")
			h.onRail("register", "mpesa")
			provider.PayBill(c.phone, c.typed, 10, c.validated)
			time.Sleep(10 * time.Second)
			h.expectBooks("green-1 1000.00, " + c.books)
		})
	}

	hubtest.Run(t, "N12 wrong tenant", func(t *testing.T) {
		h := start(t, setup{})
		body := incomingBody("R-1", `"account":"blue-1"`, "10")
		for _, tenant := range []string{"bluebank", "nobank"} {
			a := h.Ask(http.MethodPost, "/rails/incoming/"+tenant+"/acme", body, asJSON, "Authorization: Bearer "+incomingKey)
			if a.Status/100 != 4 {
				t.Errorf("a report for %s gives %d %s", tenant, a.Status, a.Body)
			}
		}
		time.Sleep(5 * time.Second)
		h.expectAt("/api/v1/transfers", `"items":[]`)
	})
}
