//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestRoutesChooseTheRailOfACollection(t *testing.T) {
	const routes = `routes: [{prefix: "25", rails: [first, second]}, {prefix: "25078", rails: [second], collections: true}]`
	for _, c := range []struct{ name, otherRail, byOrdinaryRoute, unrouted string }{
		{"without a default", "third", "first", ""},
		{"with the rail mpesa", "mpesa", "mpesa", "mpesa"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			a := &adapter{onSend: `{"state":"done"}`, onQuery: none, capabilities: `{"operations":["payout","collect"],"idempotent":true}`}
			rail := fmt.Sprintf("kind: http, url: %q", hubtest.NewServer(t, a).URL)
			h := startDev(t, "--hub.tenants", fmt.Sprintf(
				`[{id: greenbank, flows: {collection: ""}, rails: [{id: first, %[1]s}, {id: second, %[1]s}, {id: %[2]s, %[1]s}], %[3]s}, bluebank]`,
				rail, c.otherRail, routes))
			collect := func(key, phone string, header ...string) dev.Answer {
				const body = `{"payer":[{"key":"MSISDN","value":%q},{"key":"ACCOUNTID","value":"green-shop"}],"amount":{"amount":"5","currency":"USD"}}`
				header = append(header, asJSON, asGreenbank, "X-CorrelationID: "+key)
				return h.Ask(http.MethodPost, "/channel/collection", fmt.Sprintf(body, phone), header...)
			}
			expectRail := func(response dev.Answer, want string) {
				t.Helper()
				if want == "" {
					expectResponse(t, "a number without a route", response, http.StatusBadRequest, "is none of the rails")
					return
				}
				id := h.accepted(response)
				h.await(id, "COMMITTED")
				h.expectAt("/v1/payments/"+id, `"rail":"`+want+`"`)
			}
			first := collect("a", "+250780000112")
			expectRail(first, "second")
			expectRail(collect("b", "250720000112"), c.byOrdinaryRoute)
			expectRail(collect("c", "27799900111"), c.unrouted)
			expectRail(collect("d", "250780000112", "X-Payment-Scheme: first"), "first")
			expectResponse(t, "a misspelt rail", collect("e", "250780000112", "X-Payment-Scheme: frist"), 400, "is none of the rails")
			// The hash has the default scheme, as it had before routes applied.
			expectResponse(t, "a repeat", collect("a", "+250780000112", "X-Payment-Scheme: mpesa"), 200, h.accepted(first))
			payout := h.Post("f", payoutBody("", "250780000112", "1.00"))
			expectRail(payout, "first")
		})
	}
}
