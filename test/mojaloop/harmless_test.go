//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The real switch sends the payee an error if it cannot deliver a quote, and reports a bulk in a notice and for each query.
func TestAnUndeliveredQuoteAndLateStatesOfABulkNeedNoOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		s.addOutside(t)
		payments, err := s.hub.PayBulk("pinkbank", []simhub.PaymentOrder{order(dev.Payee, "10.5")})
		if err != nil {
			t.Fatal(err)
		}
		s.awaitPayment(t, payments[0].TransferID, simhub.PaymentCommitted, "")
		s.awaitEnded(t, "payment-collection")
		time.Sleep(time.Second)
		for name, about := range map[string]struct{ id, answer string }{
			"mojaloop.quotes":        {"b51ec534-ee48-4575-b6a9-ead2955b8069", `{"outcome":"rejected","schemeCode":"1001"}`},
			"mojaloop.bulkTransfers": {*s.front.bulk.Load(), `{"outcome":"done","state":"PROCESSING"}`},
		} {
			body := fmt.Sprintf(`{"tenant":%q,"channel":"mojaloop","source":"switch","name":%q,"key":%q,"variables":{"answer":%s},
				"aliases":[{"api":%[2]q,"key":%[5]q}]}`, dev.PayeeBank, name, dev.PayeeBank+"/"+about.id, about.answer, about.id)
			if a := s.Ask(http.MethodPost, "/inbox/v1/messages", body, "Content-Type: application/json"); a.Status != http.StatusAccepted {
				t.Fatalf("%d %s", a.Status, a.Body)
			}
		}
		s.expectExceptions(t, 0)
		listed := s.Ask(http.MethodGet, "/api/v1/inbox", "").Body
		for _, reason := range []string{"to a quote request", "each transfer of a bulk"} {
			if !strings.Contains(listed, reason) {
				t.Errorf("no message was closed with %q: %s", reason, listed)
			}
		}
	})
}

func TestABulkThatIsReportedInTwoOrdersNeedsNoOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		s.addOutside(t)
		if _, err := s.hub.PayBulk("pinkbank", []simhub.PaymentOrder{order(dev.Payee, "1"), order(dev.Payee, "2")}); err != nil {
			t.Fatal(err)
		}
		awaitMoney(t, s, "green 1000.00 (held 0.00), blue 3.00")
		s.expectExceptions(t, 0)
	})
}
