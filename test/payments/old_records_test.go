//go:build integration || slow

package payments_test

import (
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

var shortRetention = []string{"--engine.idempotency.retention", "1m"}

// outliveRetention waits until a payment has left the engine.
func outliveRetention(t *testing.T, p *dev.Process, id string) {
	t.Helper()
	time.Sleep(90 * time.Second)
	client, err := hubtest.Dial(p.Addresses.GRPC)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if _, err := client.Lookup(t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: "transfer", Key: id}); err == nil {
		t.Fatalf("the engine still has the payment %s", id)
	}
}

func expectByKey(t *testing.T, p *dev.Process, tenant, key, id, state string) {
	t.Helper()
	var got dev.Transfer
	a := p.Ask(http.MethodGet, "/channel/txnState/"+key, "", "Platform-TenantId: "+tenant)
	a.JSON(t, &got)
	if got.TransferState != state || id != "" && got.TransactionID != id {
		t.Errorf("the key %s gives %d %s, want %s %s", key, a.Status, a.Body, id, state)
	}
}

func TestAnExpiredPaymentIsReadAndRefundedWithinItsAmount(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", shortRetention...)
		payWithLegs(t, p, "so that the payee could afford more", "50.00")
		id := payWithLegs(t, p, "original", "10.00")
		request := requestToPay(t, p, "invoice", "1.00")
		expectRefund(t, p, id, "early", "4.00", "COMMITTED")
		outliveRetention(t, p, id)

		if got := p.Show(id); got.TransferState != "COMMITTED" || got.CompletedTimestamp == nil {
			t.Errorf("the expired payment is %+v", got)
		}
		if a := p.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayeeBank); a.Status != http.StatusNotFound {
			t.Errorf("another tenant reads it: %d %s", a.Status, a.Body)
		}
		expectByKey(t, p, dev.PayerBank, "original", id, "COMMITTED")
		expectByKey(t, p, dev.PayeeBank, "early", "", "COMMITTED")
		expectByKey(t, p, dev.PayeeBank, "invoice?requestType=transactionsReq", request.TransactionID, "COMMITTED")
		expectRefunds(t, p, id, "4.00 COMMITTED")
		expectRefund(t, p, id, "too much", "7.00", "ABORTED")
		expectRefund(t, p, id, "early", "4.00", "COMMITTED") // the key has expired too, so this is a new refund

		outliveRetention(t, p, id) // and so does the reopened journal
		expectRefund(t, p, id, "too much again", "3.00", "ABORTED")
		expectRefund(t, p, id, "the rest", "2.00", "COMMITTED")
		expectRefunds(t, p, id, "4.00 COMMITTED, 4.00 COMMITTED, 2.00 COMMITTED")
		expectMoney(t, p, money(5100))
	})
}

func TestAKeyThatIsReusedAfterTheRetentionNamesANewPayment(t *testing.T) {
	starts := map[string]func(testing.TB, string, ...string) *dev.Process{"with legs": dev.Start, "without legs": dev.StartWithoutLegs}
	for name, start := range starts {
		hubtest.Run(t, name, func(t *testing.T) {
			p := start(t, "", shortRetention...)
			first := payWithLegs(t, p, "rent", "10.00")
			outliveRetention(t, p, first)
			second := payWithLegs(t, p, "rent", "20.00")
			if second == first || p.Begin("rent", dev.TransferBody("20.00", "USD")) != second {
				t.Fatalf("the key named %s, then %s, and a retry must name the second", first, second)
			}
			expectByKey(t, p, dev.PayerBank, "rent", second, "COMMITTED")
			if got := p.Show(first); got.TransferState != "COMMITTED" {
				t.Errorf("the first payment is %+v", got)
			}

			// Without the store, new payments are accepted, and a retry still finds its payment.
			p = p.Again(syscall.SIGTERM, append(shortRetention, "--operations.store", "postgres://payhub@"+hubtest.FreeAddress(t)+"/payhub")...)
			payWithLegs(t, p, "new", "1.00")
			if retried := p.Begin("rent", dev.TransferBody("20.00", "USD")); retried != second {
				t.Errorf("without the store, the retry names %s, want %s", retried, second)
			}
			if a := p.Ask(http.MethodGet, "/channel/transfer/"+first, "",
				"Platform-TenantId: "+dev.PayerBank); a.Status != http.StatusServiceUnavailable {
				t.Errorf("without the store, the first payment gives %d %s", a.Status, a.Body)
			}
			expectMoney(t, p, money(3100))
		})
	}
}
