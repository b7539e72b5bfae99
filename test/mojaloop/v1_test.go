//go:build integration || slow

package mojaloop

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestV1PaysAndRequestsOverTheScheme(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		call := func(tenant, method, path, body, want string) (id string) {
			t.Helper()
			a := s.Ask(method, path, body, "Platform-TenantId: "+tenant, "Content-Type: application/json", "Idempotency-Key: 1", "Prefer: wait=8")
			if a.Status/100 != 2 || !strings.Contains(a.Body, want) {
				t.Fatalf("%s %s: got %d %s, want %s", method, path, a.Status, a.Body, want)
			}
			var shown struct{ ID string }
			a.JSON(t, &shown)
			return shown.ID
		}
		const order = `{"from":{"type":"MSISDN","id":"27710101999","institution":"greenbank"},"to":{"type":"MSISDN","id":"27713803912"},` +
			`"amount":"5.25","currency":"USD"`
		call(dev.PayerBank, http.MethodGet, "/v1/parties/MSISDN/"+dev.Payee, "", `"institution":"bluebank"`)
		later := `,"executeAt":"` + time.Now().Add(3*time.Second).UTC().Format(time.RFC3339) + `"}`
		id := call(dev.PayerBank, http.MethodPost, "/v1/payments", order+later, `"kind":"payout","state":"COMMITTED"`)
		call(dev.PayeeBank, http.MethodGet, "/v1/payments/"+id, "", `"kind":"incoming","state":"COMMITTED"`)

		id = call(dev.PayeeBank, http.MethodPost, "/v1/payments", order+"}", `"kind":"request","state":"RECEIVED"`)
		call(dev.PayerBank, http.MethodPost, "/channel/transactionRequest/"+id+"/consent", `{"accept":true}`, "")
		call(dev.PayeeBank, http.MethodGet, "/v1/payments/"+id, "", `"kind":"request","state":"COMMITTED"`)
		awaitMoney(t, s, paid)
	})
}
