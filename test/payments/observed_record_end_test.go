//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// untilSwept is longer than it takes the hub to start the check of a hold that an ended flow has left open.
const untilSwept = 2*time.Minute + 10*time.Second

func TestAFlowThatEndsWithAHoldOpenIsSettled(t *testing.T) {
	for _, c := range []struct {
		before, state string
		moved         int
	}{{"credit_payee", "ABORTED", 0}, {"book_hold", "COMMITTED", 1000}} {
		hubtest.Run(t, "before "+c.before, func(t *testing.T) {
			h := startCustom(t, c.before)
			if c.before == "credit_payee" {
				h.insertTask(c.before, waitTask) // a job might have paid the payee
			}
			id := h.Begin("open hold", dev.TransferBody("10.00", "USD"))
			expectListed(t, h.Process, id, "RESERVED")
			time.Sleep(time.Second)
			h.cancelPayment(id)
			expectListed(t, h.Process, id, "IN_DOUBT")
			time.Sleep(untilSwept)
			if end, _ := h.AwaitEnd(id); end.TransferState != c.state {
				t.Errorf("the payment is %s %+v", end.TransferState, end.ErrorInformation)
			}
			expectListed(t, h.Process, id, c.state)
			expectMoney(t, h.Process, money(c.moved))
		})
	}
}

func TestALateBookingShowsTheAccountSystemsCharge(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		h := startCustom(t, "book_hold", append(onFineractCharging(t, 25), "--exporters", fmt.Sprintf("[{kind: file, dir: %q, payments: true, filter: {include: [journal]}}]", dir))...)
		id, job := h.pay("charged late")
		h.cancel(job)
		time.Sleep(untilSwept)
		expectListed(t, h.Process, id, "COMMITTED")
		const fee = `{"bearer":"PAYER","amount":{"amount":"0.25","currency":"USD"}}`
		if shown := h.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayerBank).Body; !strings.Contains(shown, fee) {
			t.Errorf("the status lacks the charge: %s", shown)
		}
		if listed := h.Ask(http.MethodGet, "/api/v1/transfers?reference="+id, "").Body; !strings.Contains(listed, `"fee":"0.25"`) {
			t.Errorf("the list lacks the charge: %s", listed)
		}
		testkit.Contains(t, fee, func() string {
			_, text := exportedStates(dir)
			return string(text)
		})
	})
}

// The payee's account system answers no status query, so only an operator can end the doubt.
func TestAnOperatorDecidesAboutAnEndedPayment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "book_hold")
		id, job := h.pay("decided")
		h.cancel(job)
		setFaults(t, h.Process, dev.Fault{Kind: "error-5xx", Target: "bluebank/status", Share: 1})
		time.Sleep(untilSwept)
		expectListed(t, h.Process, id, "IN_DOUBT")
		if a := act(t, h.Process, "transfers/"+id+"/decide", `{"decision":"done","reason":"seen in the books"}`, "grace"); a.State != "DONE" {
			t.Fatalf("the decision: %+v", a)
		}
		if end, _ := h.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("the payment is %s %+v", end.TransferState, end.ErrorInformation)
		}
		expectListed(t, h.Process, id, "COMMITTED")
		expectMoney(t, h.Process, money(1000))
	})
}

// Without an operations store, the hub cannot give the key a new id.
func TestACorrelationIDThatComesAgainAfterTheRetentionIsRejected(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.StartWithoutLegs(t, "", "--engine.idempotency.retention", "10s", "--operations.store", "none")
		p.AwaitEnd(p.Begin("wages-may", dev.TransferBody("10.00", "USD")))
		time.Sleep(11 * time.Second)
		end, _ := p.AwaitEnd(p.Begin("wages-may", dev.TransferBody("10.00", "USD")))
		if end.TransferState != "ABORTED" || !strings.Contains(end.ErrorInformation.ErrorDescription, "used before") {
			t.Errorf("the second payment is %s %+v", end.TransferState, end.ErrorInformation)
		}
		expectMoney(t, p, money(1000))
	})
}
