package mojaloop

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

// A changed copy may have checks that the flows with legs would skip.
func TestADeployedCopyKeepsTheReleasedFlows(t *testing.T) {
	testkit.Integration(t)
	const released = "mojaloop-incoming-transfer:1 mojaloop-party:1 mojaloop-party-lookup:1 mojaloop-quote:1 mojaloop-transfer:1"
	for _, processID := range []string{retiredflows.MojaloopTransfer, retiredflows.MojaloopIncomingTransfer} {
		hubtest.Run(t, processID, func(t *testing.T) {
			s := newScheme(t, nil, nil)
			flow, _ := flows.Find(processID)
			changed := strings.Replace(string(flow.BPMN()), "</bpmn:process>", "<!-- changed --></bpmn:process>", 1)
			if _, err := s.client(t).Deploy(t.Context(), sdk.Resource{Name: "copy.bpmn", Content: []byte(changed)}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(2 * time.Second) // on the fake clock; the hub reads the deployed versions once a second
			// A callback that overtakes its job's completion would add an instance of the inbox.
			s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Share: 1, Delay: "10ms"})
			s.ExpectInstances(released, func() { s.AwaitEnd(s.Begin("one", dev.TransferBody("10.50", "USD"))) })
			s.expectTheSwitchsBooks(t, paid)
		})
	}
}

func TestADeployedCopyKeepsConversionsInTheReleasedFlow(t *testing.T) {
	testkit.Integration(t)
	hubtest.Test(t, func(t *testing.T) {
		s := newConvertingScheme(t, nil, nil)
		flow, _ := flows.Find(retiredflows.MojaloopExchangeRate)
		changed := strings.Replace(string(flow.BPMN()), "</bpmn:process>", "<!-- changed --></bpmn:process>", 1)
		if _, err := s.client(t).Deploy(t.Context(), sdk.Resource{Name: "copy.bpmn", Content: []byte(changed)}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second) // the hub reads the deployed versions once a second
		expectEnd(t, s, consent(t, s, s.Begin("one", conversionBody("125"))), "COMMITTED")
		s.awaitEnded(t, retiredflows.MojaloopExchangeRate)

		s.run(t, "rail pause mojaloop --tenant greenbank --reason test --watch")
		expectEnd(t, s, consent(t, s, s.Begin("paused", conversionBody("125"))), "ABORTED ExtGenericServerError")
		expectConversions(t, s, 1)
	})
}
