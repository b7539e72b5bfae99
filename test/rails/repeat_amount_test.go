//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestARepeatMayWriteItsAmountsInAnotherWay(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, _ := v1Clients(start(t, setup{}))
		collected := green.payment(createPayment, v1Order(walletParty, greenParty, "100", ""), isCommitted).ID
		const amount = "AMOUNT"
		rows := []string{v1Order(greenParty, blueParty, "3.0", ""), v1Order(greenParty, blueParty, amount, "")}
		for i, c := range []struct{ path, body string }{
			{"/v1/payments", v1Order(greenParty, blueParty, amount, `,"metadata":{"amount":"10.5"}`)},
			{"/v1/payments", v1Order(greenParty, walletParty, amount, "")},
			{"/v1/payments", v1Order(blueParty, greenParty, amount, "")},
			{"/v1/payments/" + collected + "/refunds", `{"amount":"AMOUNT"}`},
			{"/v1/batches", "{" + v1Batch(rows) + "}"},
			{"/channel/transfer", dev.TransferBody(amount, "USD")},
			{"/channel/transfer/" + collected + "/refund", `{"amount":{"amount":"AMOUNT","currency":"USD"}}`},
		} {
			for j, spellings := range [][3]string{{"10.5", "10.50", "10.51"}, {"20.00", "20", "200"}} {
				send := func(body, value string) (a dev.Answer, id string) {
					key := fmt.Sprint("key-", i, "-", j)
					a = green.Ask(http.MethodPost, c.path, strings.Replace(body, amount, value, 1),
						asJSON, asGreenbank, "Idempotency-Key: "+key, "X-CorrelationID: "+key)
					var created struct{ ID, TransactionID string }
					a.JSON(t, &created)
					return a, created.ID + created.TransactionID
				}
				first, id := send(c.body, spellings[0])
				if id == "" {
					t.Fatalf("%s: %d %s", c.path, first.Status, first.Body)
				}
				if a, again := send(c.body, spellings[1]); again != id {
					t.Errorf("%s: %s after %s gets %d %s", c.path, spellings[1], spellings[0], a.Status, a.Body)
				}
				if a, _ := send(c.body, spellings[2]); a.Status != http.StatusConflict {
					t.Errorf("%s: %s after %s gets %d %s", c.path, spellings[2], spellings[0], a.Status, a.Body)
				}
				// A text of the caller's is no amount.
				if other := strings.Replace(c.body, `"10.5"`, `"10.50"`, 1); other != c.body {
					if a, _ := send(other, spellings[1]); a.Status != http.StatusConflict {
						t.Errorf("other metadata gets %d %s", a.Status, a.Body)
					}
				}
			}
		}
	})
}
