//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheChannelAPIResolvesAPaymentWithLegs(t *testing.T) {
	for _, c := range []struct{ name, body, tenant, operation string }{
		{"between two banks", dev.TransferBody("10.50", "USD"), dev.PayeeBank, "credit"},
		{"inside one bank", toAccount("green-shop", dev.PayerBank, "10.50"), dev.PayerBank, "transfer"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			hub := dev.Start(t, "")
			setFaults(t, hub,
				dev.Fault{Kind: "error-5xx", Target: c.tenant + "/" + c.operation, Share: 1},
				dev.Fault{Kind: "error-5xx", Target: c.tenant + "/status", Share: 1})
			id := hub.Begin("unknown", c.body)
			reject := func(operation string, want int) {
				body := fmt.Sprintf(`{"operator":{"operation":%q,"decision":"rejected","reason":"not on the statement","by":"ann"}}`, operation)
				if got := hub.Ask(http.MethodPost, "/channel/transaction/"+id+"/resolve", body, "Content-Type: application/json"); got.Status != want {
					t.Fatalf("rejecting the %s gives %d %s, want %d", operation, got.Status, got.Body, want)
				}
			}
			reject("credit", http.StatusNotFound)
			hub.Await(id, func(shown dev.Transfer) bool { return shown.Code() == "IN_DOUBT" })
			reject("book", http.StatusNotFound)
			reject("credit", http.StatusOK)
			hub.Await(id, func(shown dev.Transfer) bool { return shown.TransferState == "ABORTED" })
			expectMoney(t, hub, "green 1000.00 (held 0.00), blue 0.00")
		})
	}
}
