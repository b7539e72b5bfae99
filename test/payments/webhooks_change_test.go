//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAChangedWebhookKeepsItsSecretAndItsWaitingDeliveries(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		m := startMerchant(t, "--hub.tenants", "[greenbank, {id: bluebank, callbacks: {hosts: [127.0.0.1]}}]")
		m.broken.Store(true)
		waiting := m.pay("waiting")
		m.awaitLog("state=pending", "[{[{500}]}]")

		var rejected struct{ Errors []struct{ Field string } }
		m.call("PUT /v1/webhooks/{id}", "", `{"url":"https://shop.example/events"}`, http.StatusBadRequest, &rejected)
		if fmt.Sprint(rejected.Errors) != "[{url}]" {
			t.Errorf("a host that the tenant does not allow gets %v", rejected.Errors)
		}

		moved := &merchant{received: m.received}
		address := hubtest.NewServer(t, moved).URL
		m.call("PUT /v1/webhooks/{id}", "", fmt.Sprintf(`{"url":%q,"types":["payment.committed"]}`, address), http.StatusOK, nil)
		m.expect(waiting)
		m.expect(m.pay("later"))

		var repeated struct{ ID, URL string }
		if m.call("POST /v1/webhooks", "first", m.request, http.StatusCreated, &repeated); repeated.URL != address {
			t.Errorf("a repeat of the creation returns %+v", repeated)
		}
	})
}

func TestAWebhookSendsItsOwnHeadersAndNeverShowsThem(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		const secret = "Bearer canary-7"
		received := make(chan string, 1)
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			received <- r.Header.Get("Authorization")
		}))
		create := func(name, value string) dev.Answer {
			body := fmt.Sprintf(`{"url":%q,"types":["payment.committed"],"headers":{%q:%q}}`, receiver.URL, name, value)
			header := []string{"Content-Type: application/json", "Platform-TenantId: bluebank", "Idempotency-Key: 1"}
			return p.Ask(http.MethodPost, "/v1/webhooks", body, header...)
		}
		for _, c := range []struct {
			name, value string
			status      int
			want        string
		}{
			{"webhook-signature", secret, http.StatusBadRequest, "is reserved"},
			{"Authorization", secret + "\r\nHost: other", http.StatusBadRequest, "headers.Authorization"},
			{"Authorization", strings.Repeat(secret, 50), http.StatusBadRequest, "more than 600 bytes"},
			{"authorization", secret, http.StatusCreated, `"headerNames":["Authorization"]`},
			{"Authorization", secret, http.StatusCreated, `"headerNames":["Authorization"]`},
			{"Authorization", "another", http.StatusConflict, "idempotency_key_reused"},
		} {
			got := create(c.name, c.value)
			if got.Status != c.status || !strings.Contains(got.Body, c.want) || strings.Contains(got.Body, "canary") {
				t.Errorf("%s: %.40s gets %d %s", c.name, c.value, got.Status, got.Body)
			}
		}
		p.Begin("one", dev.TransferBody("1.00", "USD"))
		if got := testkit.Receive(t, "the delivery", received); got != secret {
			t.Errorf("the delivery has Authorization: %q", got)
		}
		if strings.Contains(p.Log(), "canary") {
			t.Error("the log has the header's value")
		}
	})
}
