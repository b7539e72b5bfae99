package mojaloop

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The payer has its payment and the lookup that it calls. The payee has one instance for each of the scheme's three requests.
func TestCallbacksOfAPaymentCostNoInstance(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, nil)
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Share: 1, Delay: "10ms"}) // none overtakes its job's completion
		var id string
		s.ExpectInstances("mojaloop-incoming-transfer:1 mojaloop-party:1 mojaloop-party-lookup:1 mojaloop-quote:1 mojaloop-transfer:1", func() {
			id = s.Begin("one", dev.TransferBody("10.50", "USD"))
			if end, _ := s.AwaitEnd(id); end.TransferState != "COMMITTED" {
				t.Errorf("the payment is %s", end.TransferState)
			}
		})
		if shown := s.Ask(http.MethodGet, "/api/v1/transfers/"+id+"/record", "").Body; !strings.Contains(shown, "message mojaloop.transfers COMMITTED") {
			t.Errorf("the journal lacks the scheme's response: %s", shown)
		}
	})
}
