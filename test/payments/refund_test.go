//go:build integration || slow

package payments_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// A refund is a transfer of its own, in the other direction, that both ledgers show; a key refunds once, only the tenant that was
// paid can refund, and only a COMMITTED payment.
func TestRefund(t *testing.T) { hubtest.Test(t, testRefund) }

func testRefund(t *testing.T) {
	p := dev.Start(t, "")
	paid := p.Begin("refund-original", dev.TransferBody("10.00", "USD"))
	p.AwaitEnd(paid)
	refused := p.Begin("refund-refused", dev.TransferBody("5000.00", "USD"))
	p.AwaitEnd(refused)
	refund := func(tenant, original, body string) (id string, answer dev.Answer) {
		answer = p.Ask(http.MethodPost, "/channel/transfer/"+original+"/refund", body,
			"Platform-TenantId: "+tenant, "X-CorrelationID: refund-"+original, "Content-Type: application/json")
		var created struct{ TransactionID string }
		if answer.Status == http.StatusOK {
			answer.JSON(t, &created)
		}
		return created.TransactionID, answer
	}
	ended := func(tenant, id string) (transfer dev.Transfer) {
		for transfer.CompletedTimestamp == nil {
			a := p.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+tenant)
			if a.Status != http.StatusOK {
				t.Fatalf("the refund %s: %d %s", id, a.Status, a.Body)
			}
			a.JSON(t, &transfer)
		}
		return transfer
	}
	id, answer := refund(dev.PayeeBank, paid, `{"amount":{"amount":"4.00","currency":"USD"},"reason":"half was broken"}`)
	if answer.Status != http.StatusOK {
		t.Fatalf("%d %s", answer.Status, answer.Body)
	}
	if end := ended(dev.PayeeBank, id); end.TransferState != "COMMITTED" {
		t.Errorf("%+v", end)
	}
	if _, again := refund(dev.PayeeBank, paid, `{"amount":{"amount":"4.00","currency":"USD"},"reason":"half was broken"}`); again.Status != http.StatusOK || again.Header.Get("X-Idempotency-Replayed") != "true" {
		t.Errorf("again: %d %s", again.Status, again.Body)
	}
	if _, other := refund(dev.PayeeBank, paid, `{}`); other.Status != http.StatusConflict {
		t.Errorf("the rest of it: %d %s", other.Status, other.Body)
	}
	for tenant, original := range map[string]string{dev.PayerBank: paid, dev.PayeeBank: refused} {
		id, answer := refund(tenant, original, `{}`)
		if answer.Status != http.StatusOK {
			t.Fatalf("%d %s", answer.Status, answer.Body)
		}
		if end := ended(tenant, id); end.TransferState != "ABORTED" || end.ErrorInformation == nil {
			t.Errorf("%s gives %s back: %+v", tenant, original, end)
		}
	}
	if got := p.Money(); !strings.HasPrefix(got, "green 994.00 (held 0.00), blue 6.00") {
		t.Errorf("the ledgers have %s", got)
	}
	p.CheckBooks()
}
