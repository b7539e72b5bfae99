//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAHoldIsKeptAfterAJobThatMayHavePaid(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "credit_payee")
		var ids []string
		for _, task := range []string{plainTask, payoutTask} {
			h.insertTask("credit_payee", task)
			for _, decision := range []string{"done", "rejected"} {
				id, job := h.pay(fmt.Sprint(decision, len(ids)))
				h.cancel(job)
				ids = append(ids, id)
			}
		}
		time.Sleep(untilSwept)
		if got := h.Money(); !strings.Contains(got, "(held 40.00)") {
			t.Fatalf("a hold has ended without proof: %s", got)
		}
		for i, id := range ids {
			if got := h.Show(id); got.Code() != "IN_DOUBT" || !strings.Contains(got.ErrorInformation.ErrorDescription, customJob) {
				t.Errorf("payment %d is %s %+v", i, got.TransferState, got.ErrorInformation)
			}
			act(t, h.Process, "transfers/"+id+"/decide",
				`{"decision":"`+[]string{"done", "rejected"}[i%2]+`","reason":"seen at the provider"}`, "grace")
			expectListed(t, h.Process, id, []string{"COMMITTED", "ABORTED"}[i%2])
		}
		if got := h.Money(); got != "green 980.00 (held 0.00), blue 0.00" {
			t.Errorf("after two payouts were confirmed and two rejected: %s", got)
		}
	})
}

func TestADecisionCannotContradictConfirmedPostings(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		hooks := startFeeWithoutLegs(t, bindsLocalTransfer)
		h := customHub{hooks.Process, t, gatewaypb.NewGatewayClient(hooks.Dial())}
		h.insert("credit_fee")
		id, job := h.pay("during the fee")
		h.cancel(job)
		expectListed(t, h.Process, id, "IN_DOUBT")
		a := h.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/decide",
			`{"decision":"rejected","reason":"a guess"}`, "Content-Type: application/json")
		if a.Status != http.StatusConflict || !strings.Contains(a.Body, "confirmed") {
			t.Errorf("the decision: %d %s", a.Status, a.Body)
		}
		if got := h.Show(id); got.Code() != "IN_DOUBT" {
			t.Fatalf("with both sides booked the payment is %s %+v", got.TransferState, got.ErrorInformation)
		}
		act(t, h.Process, "transfers/"+id+"/decide", `{"decision":"done","reason":"the fee was credited by hand"}`, "grace")
		expectListed(t, h.Process, id, "COMMITTED")
	})
}

func TestAPaymentInDoubtOutlivesTheRetention(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const retention = 3 * time.Minute
		h := startCustom(t, "book_hold", "--engine.idempotency.retention", retention.String())
		id, job := h.pay("unresolved")
		h.cancel(job)
		setFaults(t, h.Process, dev.Fault{Kind: "error-5xx", Target: "bluebank/status", Share: 1})
		status := func() int {
			return h.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayerBank).Status
		}
		time.Sleep(retention + time.Minute)
		if got := status(); got != http.StatusOK {
			t.Fatalf("the status of a payment with an open hold is HTTP %d", got)
		}
		act(t, h.Process, "transfers/"+id+"/decide", `{"decision":"done","reason":"seen in the books"}`, "grace")
		expectListed(t, h.Process, id, "COMMITTED")
		expectMoney(t, h.Process, money(1000))

		// The late booking's instance expires a few seconds before the payment does.
		time.Sleep(retention - 10*time.Second)
		seconds := 0
		client, err := hubtest.Dial(h.Addresses.GRPC)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		inEngine := func() bool {
			_, err := client.Lookup(t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: "transfer", Key: id})
			return err == nil
		}
		for ; inEngine() && seconds < 90; seconds++ {
			if got := h.Show(id); got.TransferState != "COMMITTED" {
				t.Fatalf("before it expires, the payment is %s %+v", got.TransferState, got.ErrorInformation)
			}
			time.Sleep(time.Second)
		}
		if seconds == 0 || seconds == 90 {
			t.Errorf("the resolved payment is not kept for one more retention: the engine had it for %d of the last seconds", seconds)
		}
	})
}
