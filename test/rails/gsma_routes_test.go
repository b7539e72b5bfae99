//go:build integration || slow

package rails

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheGSMARoutesUseARail(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: fmt.Sprintf(", flows: {gsma-transfer: payment-payout}, routes: [{prefix: %q, rails: [acme]}]", wallet)})
		const (
			facts    = `{"amount":"10.00","currency":"USD","type":"transfer","subType":"p2p",`
			standard = facts + `"debitParty":[{"key":"msisdn","value":%q}],"creditParty":[{"key":"msisdn","value":%q}]}`
			phee     = facts + `"payer":[{"partyIdType":"MSISDN","partyIdIdentifier":%q}],"payee":[{"partyIdType":"MSISDN","partyIdIdentifier":%q}]}`
		)
		const unrouted, unnamed = "27799900111", "Accept: application/json"
		var deposit string
		for _, c := range []struct{ name, path, body, header, kind string }{
			{"a named rail", "transfer", fmt.Sprintf(standard, dev.Payer, unrouted), "X-PayeeDFSP-ID: acme", "payout"},
			{"a route", "transfer", fmt.Sprintf(standard, dev.Payer, wallet), unnamed, "payout"},
			{"a transaction", "transaction", fmt.Sprintf(phee, dev.Payer, wallet), unnamed, "payout"},
			{"a deposit", "deposit", fmt.Sprintf(standard, wallet, dev.Payer), "X-Payment-Scheme: acme", "collection"},
			{"no route", "transfer", fmt.Sprintf(standard, dev.Payer, unrouted), unnamed, ""},
			{"an unknown rail", "transfer", fmt.Sprintf(standard, dev.Payer, wallet), "X-PayeeDFSP-ID: apex", ""},
		} {
			post := func() dev.Answer {
				return h.Ask(http.MethodPost, "/channel/gsma/"+c.path, c.body, asJSON, asGreenbank, "X-CorrelationID: "+c.name, c.header)
			}
			first := post()
			if c.kind == "" {
				if first.Status != http.StatusBadRequest || !strings.Contains(first.Body, "acme") {
					t.Errorf("%s: %+v", c.name, first)
				}
				continue
			}
			if again := post(); first.Status != http.StatusOK || again.Body != first.Body {
				t.Fatalf("%s: %+v, and then %+v", c.name, first, again)
			}
			var created struct{ TransactionID, ServerCorrelationID string }
			first.JSON(t, &created)
			id := cmp.Or(created.TransactionID, created.ServerCorrelationID)
			if got := h.Ask(http.MethodGet, "/v1/payments/"+id, "", asGreenbank); !strings.Contains(got.Body, `"kind":"`+c.kind) {
				t.Errorf("%s: %+v", c.name, got)
			}
			h.await(id, "COMMITTED")
			deposit = created.ServerCorrelationID
		}
		h.expectBooks("green-1 980.00")
		h.accepted(h.Ask(http.MethodPost, "/channel/transfer/"+deposit+"/refund", "{}", asJSON, asGreenbank, "X-CorrelationID: refund"))
		h.expectBooks("green-1 970.00")
	})
}

func TestTheDoctorNamesTheRailThatReplacesAProvider(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		provider := hubtest.NewServer(t, http.NotFoundHandler())
		h := start(t, setup{tenant: fmt.Sprintf(", gsma: {url: %q}, flows: {gsma-transfer: mobile-gsma-transfer}", provider.URL)})
		h.DeployRetiredFlows()
		h.expectAt("/api/v1/doctor", "a rail of the kind gsma")
	})
}
