package rails

import (
	"fmt"
	"math"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestPayoutDone(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		caller, told := listen(t)
		id := h.payOut("10.5", caller)
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 989.50")
		testkit.Contains(t, "[COMMITTED]", told)

		o := h.awaitOrder()
		want := id + ":payout payout map[partyIdType:MSISDN partyIdentifier:" + wallet + "] {10.50 USD}"
		if got := fmt.Sprint(o.Reference, " ", o.Kind, " ", o.Party, " ", o.Amount); got != want {
			t.Errorf("the adapter got %s, want %s", got, want)
		}
		if _, err := time.Parse(time.RFC3339, o.Deadline); err != nil {
			t.Errorf("deadline: %v", err)
		}
		for path, want := range map[string]string{"/channel/transfer/" + id: `"references":{"acme":"R-1"}`, "/channel/txnState/p1": "COMMITTED"} {
			if a := h.Ask(http.MethodGet, path, "", asGreenbank); !strings.Contains(a.Body, want) {
				t.Errorf("%s is %s, without %s", path, a.Body, want)
			}
		}
		if again := h.Begin("p1", payoutBody("acme", wallet, "10.5"), caller); again != id {
			t.Errorf("the repeated request is the payment %s, want %s", again, id)
		}
		h.await(h.payOut("1"), "COMMITTED")
		h.expectSends(2)
		if reads := h.adapter.capabilityReads; reads != 1 {
			t.Errorf("the capabilities were read %d times", reads)
		}
	})
}

func TestPayoutRejected(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.adapter.respond(rejected, rejected)
		got := h.await(h.payOut("10"), "ABORTED")
		if got.Code() != "ServiceDenied" || got.ErrorInformation.ErrorDescription != "the wallet is full" {
			t.Errorf("the caller reads %+v", got.ErrorInformation)
		}
		h.expectBooks("green-1 1000.00")

		if got := h.await(h.payOut("1000.01"), "ABORTED"); got.Code() != "PayerInsufficientBalance" {
			t.Errorf("a payout without cover gives %+v", got.ErrorInformation)
		}
		h.expectSends(1)

		foreign := strings.Replace(payoutBody("acme", wallet, "1"), dev.Payer, dev.Payee, 1)
		a := h.Ask(http.MethodPost, "/channel/transfer", foreign, asJSON, "Platform-TenantId: bluebank", "X-CorrelationID: b1")
		if a.Status != http.StatusBadRequest {
			t.Errorf("a payout on another tenant's rail gives %d %s", a.Status, a.Body)
		}
	})
}

func TestPendingPayoutEndsAtItsCallback(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{rail: ", pollEvery: 1h", args: []string{"--log.level", "debug"}})
		h.adapter.respond(pending, pending)
		id := h.payOut("10")
		address := h.awaitOrder().CallbackURL
		time.Sleep(5 * time.Second)

		for _, wrong := range []string{
			address + "X", strings.Replace(address, id, "another", 1), strings.Replace(address, "/callbacks/", "/callbacks/x", 1),
		} {
			if status := h.callBack(wrong); status != http.StatusNotFound {
				t.Errorf("%s gives %d", wrong, status)
			}
		}
		status := h.callBack(address)
		time.Sleep(time.Second)
		if _, queries := h.adapter.seen(); status != http.StatusOK || queries != 1 {
			t.Errorf("the callback gives %d, and the adapter was queried %d times", status, queries)
		}
		if got := h.Show(id); got.TransferState != "RESERVED" || got.Code() != "" {
			t.Errorf("after a callback that only claims a success, the payment is %+v", got)
		}
		h.expectBooks("green-1 1000.00 (held 10.00)")

		h.adapter.respond(pending, done)
		h.callBack(address)
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 990.00")
		h.expectSends(1)
		commands := math.MaxInt
		for range 5 { // Idle workers poll now and then, so the least count is the callback's own.
			commands = min(commands, h.Cost(func() { h.callBack(address) }).Commands)
		}
		if commands != 0 {
			t.Errorf("a callback for an operation that is done costs %d commands", commands)
		}
		if token := address[strings.LastIndex(address, "/")+1:]; strings.Contains(h.Log(), token) {
			t.Error("the log has the callback's token")
		}
	})
}

func TestPendingPayoutIsPolled(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{rail: ", pollEvery: 10s"})
		h.adapter.respond(pending, pending)
		id := h.payOut("10")
		h.awaitOrder()
		time.Sleep(65 * time.Second)
		if _, queries := h.adapter.seen(); queries < 5 || queries > 6 || h.Show(id).Code() != "" {
			t.Errorf("after 65 s there were %d queries, and the payment is %+v", queries, h.Show(id))
		}
		h.adapter.respond(pending, done)
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 990.00")
		h.expectSends(1)
	})
}

func TestLostResponseIsQueried(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.adapter.respond(lost, `{"state":"SUCCESSFUL"}`)
		id := h.payOut("10")
		h.Await(id, func(t dev.Transfer) bool { return t.Code() == "IN_DOUBT" })
		h.expectBooks("green-1 1000.00 (held 10.00)")

		h.adapter.respond(lost, done)
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 990.00")
		h.expectSends(1)
	})
}

func TestProviderWithoutIdempotencyKeys(t *testing.T) {
	// The provider is slow: it has no trace of the request at first, and executes it before the deadline.
	hubtest.Run(t, "late request", func(t *testing.T) {
		h := start(t, setup{notIdempotent: true})
		h.adapter.respond(lost, none)
		id := h.payOut("10")
		h.awaitOrder()
		time.Sleep(29 * time.Second)
		h.adapter.respond(done, done)
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 990.00")
		h.expectSends(1)
	})
	hubtest.Run(t, "lost request", func(t *testing.T) {
		h := start(t, setup{notIdempotent: true})
		h.adapter.respond(lost, none)
		id := h.payOut("10")
		first := h.awaitOrder()
		h.adapter.respond(done, none)
		time.Sleep(29 * time.Second)
		h.expectSends(1)
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 990.00")
		if orders, _ := h.adapter.seen(); len(orders) != 2 || orders[1].Reference != first.Reference || orders[1].Deadline <= first.Deadline {
			t.Errorf("the adapter got %+v", orders)
		}
	})
}

func TestLateSuccessAfterAborted(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{rail: ", pollEvery: 1s"})
		caller, told := listen(t)
		h.adapter.respond(pending, pending)
		id := h.payOut("10", caller)
		address := h.awaitOrder().CallbackURL
		for range 100 { // they must not keep out the one that matters
			h.callBack(address)
		}
		h.adapter.respond(pending, rejected)
		h.await(id, "ABORTED")
		h.expectBooks("green-1 1000.00")
		testkit.Contains(t, "[ABORTED]", told)
		time.Sleep(time.Minute)

		h.adapter.respond(pending, done)
		if status := h.callBack(address); status != http.StatusOK {
			t.Fatalf("the late callback gives %d", status)
		}
		h.await(id, "COMMITTED")
		h.expectBooks("green-1 990.00")
		testkit.Contains(t, "[ABORTED COMMITTED]", told)
		h.expectSends(1)
	})
}

func TestAFailedPayoutIsExportedWithoutItsFee(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{
			tenant: ", hooks: {payer: {fees: {decision: fees-and-limits}}}", args: []string{"--flows", dev.Root() + "/examples/fees-and-limits"},
		})
		h.await(h.payOut("20"), "COMMITTED")
		h.adapter.respond(rejected, rejected)
		h.await(h.payOut("20"), "ABORTED")
		h.expectAt("/api/v1/transfers.csv?state=COMMITTED", ",0.30,USD,20.30,USD,payout,acme,R-1")
		h.expectAt("/api/v1/transfers.csv?state=ABORTED", ",,,,,payout,acme,")
	})
}

func TestPayoutRunsHooks(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{
			tenant: ", hooks: {payer: {fees: {decision: fees-and-limits}}}", args: []string{"--flows", dev.Root() + "/examples/fees-and-limits"},
		})
		h.await(h.payOut("20"), "COMMITTED")
		h.expectBooks("green-1 979.70, green-fees 0.30")
		if got := h.await(h.payOut("101"), "ABORTED"); got.Code() != "OVER_LIMIT" {
			t.Errorf("a payout over the limit gives %+v", got.ErrorInformation)
		}
		h.expectSends(1)
		if amount := h.awaitOrder().Amount.Amount; amount != "20.00" {
			t.Errorf("the payee gets %s", amount)
		}
	})
}

func TestPayoutFlowCanBeBound(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", flows: {payout: our-payout}"})
		a := h.Post("p1", payoutBody("acme", wallet, "1"))
		if a.Status != http.StatusServiceUnavailable || !strings.Contains(a.Body, "our-payout") {
			t.Errorf("a payout by a flow that is not deployed gives %d %s", a.Status, a.Body)
		}
	})
}

func TestBatchRowsNameARail(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		row := func(id, payee, amount, more string) string {
			return fmt.Sprintf(`{"requestId":%q,"debitParty":[{"key":"msisdn","value":%q}],"creditParty":[{"key":"msisdn","value":%q}],`+
				`"amount":%q,"currency":"USD"%s}`, id, dev.Payer, payee, amount, more)
		}
		submit := func(rows ...string) dev.Answer {
			return h.Ask(http.MethodPost, "/batchtransactions", "["+strings.Join(rows, ",")+"]", asJSON, asGreenbank, "X-CorrelationID: "+h.nextID())
		}
		if a := submit(row("a", wallet, "1", `,"payeeDfspId":"bluebank","paymentMode":"acme"`)); a.Status != http.StatusBadRequest {
			t.Errorf("a row that names a tenant and a rail gives %d %s", a.Status, a.Body)
		}
		var batch struct{ PollingPath string }
		submit(row("a", wallet, "1", `,"payeeDfspId":"acme"`), row("b", wallet, "2", `,"paymentMode":"acme"`),
			row("c", dev.Payee, "4", "")).JSON(t, &batch)
		h.expectBooks("green-1 993.00")
		h.expectSends(2)
		testkit.Contains(t, `"successful":3`, func() string { return h.Ask(http.MethodGet, batch.PollingPath, "", asGreenbank).Body })
	})
}

func TestAPaymentWithOneCallbackKeepsItsBudget(t *testing.T) {
	for name, pay := range map[string]func(*hub){
		"payout":     func(h *hub) { h.payOut("10") },
		"collection": func(h *hub) { h.collect("acme", "green-shop", "10") },
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			export := t.TempDir()
			h := start(t, setup{args: dev.ExportTo(export)})
			budget := dev.Budget{Commands: 7, Reads: 1, Records: 85}
			if name == "collection" {
				budget.Commands++ // It claims its receipt.
			}
			h.ExpectBudget(export, budget, func(n int) int {
				h.adapter.respond(pending, fmt.Sprintf(`{"state":"done","providerReference":"R-%d"}`, n))
				pay(h)
				time.Sleep(time.Second)
				orders, queries := h.adapter.seen()
				if len(orders) != n+1 || queries != n {
					t.Fatalf("before callback %d, the adapter has got %d PUTs and %d queries", n+1, len(orders), queries)
				}
				h.callBack(orders[n].CallbackURL)
				return 0
			})
			h.expectBooks(map[string]string{"payout": "green-1 970.00", "collection": "green-1 1000.00, green-shop 30.00"}[name])
		})
	}
}
