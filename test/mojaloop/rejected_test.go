//go:build integration || slow

package mojaloop

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAPaymentShowsWhyItsResponsesWereRejected(t *testing.T) {
	for _, resource := range []string{"parties", "quotes", "transfers"} {
		hubtest.Run(t, resource, func(t *testing.T) {
			s := newScheme(t, nil, nil)
			s.fault(t, simhub.Fault{Kind: simhub.WrongSignature, Method: http.MethodPut, Resource: resource, To: dev.PayerBank, Share: 1})
			id := s.Begin("rejected", dev.TransferBody("10.50", "USD"))
			s.Await(id, func(p dev.Transfer) bool { return p.TransferState == "ABORTED" || p.ErrorInformation != nil })
			status := s.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: "+dev.PayerBank).Body
			if !strings.Contains(status, "payhub rejected the response to /"+resource) || !strings.Contains(status, "signature") {
				t.Errorf("the payment lacks the cause: %s", status)
			}
			testkit.Contains(t, "Message from mojaloop to PUT /"+resource+": rejected by payhub (3105)", func() string {
				_, out, _ := s.Command("payment", "show", id)
				return out
			})
			_, out, _ := s.Command("payment", "show", id)
			t.Log(out)
		})
	}
}
