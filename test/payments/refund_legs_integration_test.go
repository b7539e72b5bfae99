//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func askRefund(p *dev.Process, original, key, body string) dev.Answer {
	return p.Ask(http.MethodPost, "/channel/transfer/"+original+"/refund", body,
		"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: "+key, "Content-Type: application/json")
}

// awaitAtPayee waits for the end of a refund or a request to pay that bluebank was given an id for.
func awaitAtPayee(t *testing.T, p *dev.Process, accepted dev.Answer) (shown dev.Transfer) {
	t.Helper()
	if accepted.Status != http.StatusOK {
		t.Fatalf("it was not accepted: %d %s", accepted.Status, accepted.Body)
	}
	accepted.JSON(t, &shown)
	testkit.Eventually(t, "it ends", func() bool {
		p.Ask(http.MethodGet, "/channel/transfer/"+shown.TransactionID, "", "Platform-TenantId: "+dev.PayeeBank).JSON(t, &shown)
		return shown.CompletedTimestamp != nil
	})
	return shown
}

func TestPartialRefundsOfLegsStayWithinThePaymentAndReuseAnAbortedAmount(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		payWithLegs(t, p, "so that the payee could afford more", "50.00")
		id := payWithLegs(t, p, "original", "10.00")
		setStanding(t, p, "greenbank/accounts/green-1", "FROZEN")
		expectRefund(t, p, id, "to a frozen account", "9.00", "ABORTED")
		setStanding(t, p, "greenbank/accounts/green-1", "")

		states := make([]string, 6)
		var refunds sync.WaitGroup
		for i := range states {
			refunds.Go(func() { states[i] = refund(t, p, id, fmt.Sprint("part-", i), "3.00") })
		}
		refunds.Wait()
		if all := strings.Join(states, " "); strings.Count(all, "COMMITTED") != 3 || strings.Count(all, "ABORTED") != 3 {
			t.Errorf("six refunds of 3.00 of a payment of 10.00: %s", all)
		}
		expectRefund(t, p, id, "the rest", "1.00", "COMMITTED")
		expectRefund(t, p, id, "the rest", "1.00", "COMMITTED")
		expectRefund(t, p, id, "the rest", "0.50", "409")
		expectMoney(t, p, money(5000))
		expectRefunds(t, p, id, "9.00 ABORTED, 3.00 COMMITTED, 3.00 COMMITTED, 3.00 COMMITTED, 1.00 COMMITTED")
	})
}

func TestAnOperatorsEqualRefundWaitsForAnApprover(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--hub.tenants", "[greenbank, bluebank]")
		id := payWithLegs(t, p, "original", "10.00")
		time.Sleep(2 * time.Second) // The operations store catches up.
		refundPart := func(amount string) string {
			_, out, problem := p.Command("payment", "refund", id, "--amount", amount, "--currency", "USD", "--reason", "test", "-o", "json")
			return out + problem
		}
		refundPart("4.00")
		refundPart("1.00")
		again := refundPart("4")
		if !strings.Contains(again, "WAITING") || !strings.Contains(again, "may repeat the refund") {
			t.Fatalf("the same part again: %s", again)
		}
		expectMoney(t, p, money(500))
		approveRequested(t, p, again)
		time.Sleep(2 * time.Second) // The refund's transfer runs.
		expectMoney(t, p, money(100))
	})
}

func TestARefundReturnsTheFeeOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startHooks(t, feeHook, "")
		id := payWithLegs(t, h.Process, "original", "50.00")
		h.expectBalances("949.25", "50.00", "0.75")
		const withFees = `{"amount":{"amount":"10.00","currency":"USD"},"returnFees":true}`
		expectRefund(t, h.Process, id, "without", "10.00", "COMMITTED")
		h.expectBalances("959.25", "40.00", "0.75")
		denied := awaitAtPayee(t, h.Process, askRefund(h.Process, id, "denied", withFees))
		if denied.TransferState != "ABORTED" || !strings.Contains(denied.ErrorInformation.ErrorDescription, "fees.refundable") {
			t.Errorf("returning another tenant's fee: %+v", denied)
		}
		h.bind(feeHook+", fees: {refundable: true}", "")
		time.Sleep(2 * time.Second) // the bindings are reloaded
		awaitAtPayee(t, h.Process, askRefund(h.Process, id, "with", withFees))
		again := awaitAtPayee(t, h.Process, askRefund(h.Process, id, "again", withFees))
		if again.TransferState != "ABORTED" || !strings.Contains(again.ErrorInformation.ErrorDescription, "has returned the payment's fees") {
			t.Errorf("returning the fee again: %+v", again)
		}
		h.expectBalances("970.00", "30.00", "0.00")
	})
}

func TestATenantsRefundFlowCanLowerTheAmount(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startBound(t, "", "flows: {refund: own-refund}")
		ready, _ := flows.Find(flows.Refund)
		model := strings.NewReplacer(`"refund"`, `"own-refund"`, "amount: refundCheck.amount", `amount: {amount: "9.00", currency: "USD"}`).
			Replace(string(ready.BPMN()))
		if _, err := h.client.Deploy(t.Context(), sdk.Resource{Name: "own-refund.bpmn", Content: []byte(model)}); err != nil {
			t.Fatal(err)
		}
		id := payWithLegs(t, h.Process, "original", "10.00")
		awaitAtPayee(t, h.Process, askRefund(h.Process, id, "all", `{}`))
		expectMoney(t, h.Process, money(100))
		expectRefunds(t, h.Process, id, "9.00 COMMITTED")
	})
}

// requestToPay has bluebank request an amount, and greenbank's customer agree.
func requestToPay(t *testing.T, p *dev.Process, key, amount string) dev.Transfer {
	t.Helper()
	accepted := p.Ask(http.MethodPost, "/channel/transactionRequest", dev.TransferBody(amount, "USD"),
		"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: "+key, "Content-Type: application/json")
	var created dev.Transfer
	accepted.JSON(t, &created)
	testkit.Eventually(t, "the payer can agree", func() bool {
		return p.Ask(http.MethodPost, "/channel/transactionRequest/"+created.TransactionID+"/consent", `{"accept":true}`,
			"Platform-TenantId: "+dev.PayerBank, "Content-Type: application/json").Status < http.StatusMultipleChoices
	})
	return awaitAtPayee(t, p, accepted)
}

func TestARequestToPayIsPaidWithLegs(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		// The batch-part is the record of the consent, and the validation finds the payee's holder.
		p.ExpectInstances("account-validation:1 batch-part:1 payment-between-accounts:1 request-to-pay:1", func() {
			if end := requestToPay(t, p, "invoice", "7.00"); end.TransferState != "COMMITTED" {
				t.Errorf("the request is %+v", end)
			}
		})
		expectMoney(t, p, money(700))
	})
}
