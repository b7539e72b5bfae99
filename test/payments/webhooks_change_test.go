package payments_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAChangedWebhookKeepsItsSecretAndItsWaitingDeliveries(t *testing.T) {
	testkit.Integration(t)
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
