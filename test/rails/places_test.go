//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// naming is an adapter whose lookup finds one name.
func naming(t *testing.T, name, onSend string) (*adapter, string) {
	a := &adapter{onSend: onSend, onQuery: none, capabilities: `{"operations":["payout"],"idempotent":true,"partyLookup":true}`}
	mux := http.NewServeMux()
	mux.Handle("/", a)
	mux.HandleFunc("/parties", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"state":"done","name":%q}`, name) })
	return a, hubtest.NewServer(t, mux).URL
}

func TestAFallbackRailMustFindTheConfirmedName(t *testing.T) {
	for _, c := range []struct {
		name, state, books string
		sent               int
	}{
		{"WANJIKU  mary", "COMMITTED", "green-1 990.00", 1},
		{"John Otieno", "ABORTED", "green-1 1000.00", 0},
		{"", "ABORTED", "green-1 1000.00", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				_, firstURL := naming(t, "Mary Wanjiku", rejected)
				second, secondURL := naming(t, c.name, done)
				h := startDev(t, "--hub.tenants", fmt.Sprintf(`[{id: greenbank, routes: [{prefix: "254", rails: [first, second]}], `+
					`rails: [{id: first, kind: http, url: %q}, {id: second, kind: http, url: %q}]}, bluebank]`, firstURL, secondURL))
				id := h.Begin(h.nextID(), `{"confirm":true,`+payoutBody("", wallet, "10")[1:])
				h.expectAt("/channel/transfer/"+id, `"payeeName":"Mary Wanjiku"`)
				h.Ask(http.MethodPost, "/channel/transfer/"+id+"/consent", `{"accept":true}`, asJSON, asGreenbank)
				if end, _ := h.AwaitEnd(id); end.TransferState != c.state {
					t.Fatalf("the payment is %+v", end)
				}
				h.expectBooks(c.books)
				expectOrders(t, second, c.sent)
			})
		})
	}
}

func TestAWaitingPayoutIsNotSentOnceItMustNotBe(t *testing.T) {
	for _, c := range []struct {
		name, reason string
		expiresIn    time.Duration
		freezes      bool
	}{
		{"its payer is frozen", "frozen", time.Hour, true},
		{"it has expired", "in time", 20 * time.Second, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				h := start(t, setup{})
				h.onRail("pause", "acme")
				expiresAt := time.Now().Add(c.expiresIn).UTC().Format(time.RFC3339)
				id := h.Begin(h.nextID(), `{"expiresAt":"`+expiresAt+`",`+payoutBody("acme", wallet, "10")[1:])
				time.Sleep(40 * time.Second)
				if c.freezes {
					h.run("account", "block", "green-1", "--tenant", "greenbank", "--reason", "a court order")
				}
				h.onRail("resume", "acme")
				if got := h.await(id, "ABORTED").ErrorInformation; !strings.Contains(got.ErrorDescription, c.reason) {
					t.Errorf("the error is %+v", got)
				}
				h.expectSends(0)
				h.expectBooks("green-1 1000.00")
			})
		})
	}
}

func TestARailThatIsDownRefusesOnlyNewPaymentsThatNeedIt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const unavailable = `{"state":"notSent","scope":"place","reason":"the bank is offline"}`
		h := start(t, setup{})
		h.adapter.respond(unavailable, unavailable)
		body := payoutBody("acme", wallet, "10")
		waiting := h.Begin("first", body)
		time.Sleep(40 * time.Second)
		h.expectAt("/api/v1/rails", `"state":"down","backlog":1`, `"lastError":"the bank is offline"`, waiting)
		h.expectSends(3)

		refused := h.Ask(http.MethodPost, "/channel/transfer", body, asJSON, asGreenbank, "X-CorrelationID: second")
		if refused.Status != http.StatusServiceUnavailable || refused.Header.Get("Retry-After") == "" {
			t.Errorf("a new payout gets %+v", refused)
		}
		if repeated := h.Begin("first", body); repeated != waiting {
			t.Errorf("a repeat gets the id %s", repeated)
		}
		h.await(h.Begin("local", dev.TransferBody("1", "USD")), "COMMITTED")

		h.adapter.respond(done, none)
		h.await(waiting, "COMMITTED")
		h.await(h.Begin("second", body), "COMMITTED")
		h.expectBooks("green-1 979.00")
	})
}

func TestARailWithALongQueueShedsOnlyItsOwnNewPayments(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		bank := &adapter{onSend: done, onQuery: none, capabilities: `{"operations":["payout"],"idempotent":true}`}
		slow := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodGet {
				time.Sleep(8 * time.Second)
			}
			bank.ServeHTTP(w, r)
		}))
		_, quickURL := naming(t, "Mary Wanjiku", done)
		h := startDev(t, "--hub.tenants", fmt.Sprintf(
			`[{id: greenbank, rails: [{id: slow, kind: http, url: %q}, {id: quick, kind: http, url: %q}]}, bluebank]`, slow.URL, quickURL))
		accepted := 0
		for {
			body := payoutBody("slow", wallet, "1")
			response := h.Ask(http.MethodPost, "/channel/transfer", body, asJSON, asGreenbank, "X-CorrelationID: "+h.nextID())
			if response.Status == http.StatusTooManyRequests {
				break
			}
			if accepted++; accepted > 400 {
				t.Fatal("no payment was shed")
			}
			time.Sleep(100 * time.Millisecond)
		}
		h.await(h.Begin(h.nextID(), payoutBody("quick", wallet, "1")), "COMMITTED")
		time.Sleep(5 * time.Minute)
		h.expectBooks(fmt.Sprintf("green-1 %d.00", 999-accepted))
	})
}
