//go:build integration || slow

package mojaloop

import (
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

// bindRetiredFlows restarts payhub with tenants that bind the flows without legs.
func (s *scheme) bindRetiredFlows(t *testing.T) {
	t.Helper()
	s.flags = dev.BindRetiredFlows(t, s.flags...)
	s.restart(t, syscall.SIGTERM)
}

// payWithRetiredFlows deploys and binds the flows without legs. It returns the restart without those bindings, which stands for an upgrade.
func (s *scheme) payWithRetiredFlows(t *testing.T) (upgrade func()) {
	t.Helper()
	unbound := s.flags
	s.bindRetiredFlows(t)
	s.DeployRetiredFlows()
	return func() {
		s.flags = unbound
		s.restart(t, syscall.SIGTERM)
	}
}

// A changed copy may have checks that the flows with legs would skip.
func TestAChangedCopyOfMojaloopTransferMustBeBound(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s, body := newScheme(t, nil, nil), dev.TransferBody("10.50", "USD")
		upgrade := s.payWithRetiredFlows(t)
		earlier := s.Begin("earlier", body)
		expectEnd(t, s, earlier, "COMMITTED")

		s.DeployChangedCopy(retiredflows.MojaloopTransfer)
		upgrade()
		s.ExpectUnbound(s.Post("new", body), "payment-transfer: mojaloop-transfer")
		if repeated := s.Begin("earlier", body); repeated != earlier {
			t.Errorf("the repeat names %s, want %s", repeated, earlier)
		}
		time.Sleep(5 * time.Second)
		s.expectTheSwitchsBooks(t, paid)

		s.bindRetiredFlows(t)
		// A callback that overtakes its job's completion would add an instance of the inbox.
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Share: 1, Delay: "10ms"})
		const want = "mojaloop-incoming-transfer:1 mojaloop-party:1 mojaloop-party-lookup:1 mojaloop-quote:1 mojaloop-transfer:1"
		s.ExpectInstances(want, func() { expectEnd(t, s, s.Begin("new", body), "COMMITTED") })
		awaitMoney(t, s, "green 979.00 (held 0.00), blue 21.00")
		s.CheckBooks()
	})
}

func TestAChangedCopyOfTheIncomingTransferMustBeBound(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const creditedOnce = "green 1000.00 (held 0.00), blue 10.50"
		s := newScheme(t, nil, nil)
		upgrade := s.payWithRetiredFlows(t)
		// The switch repeats this transfer after the upgrade.
		s.fault(t, simhub.Fault{Kind: simhub.Double, Method: http.MethodPost, Resource: "transfers", To: dev.PayeeBank, Delay: "10s"})
		earlier := s.payFromOutside(t, "30s")
		s.awaitPayment(t, earlier, "COMMITTED", "")

		s.DeployChangedCopy(retiredflows.MojaloopIncomingTransfer)
		upgrade()
		refused := s.payFromOutside(t, "30s")
		time.Sleep(2 * time.Minute)
		s.awaitPayment(t, refused, "FAILED", "")
		s.awaitPayment(t, earlier, "COMMITTED", "")
		awaitMoney(t, s, creditedOnce)
		testkit.Contains(t, "incoming-transfer: mojaloop-incoming-transfer", s.Log)

		s.bindRetiredFlows(t)
		s.awaitPayment(t, s.payFromOutside(t, "30s"), "COMMITTED", "")
		s.awaitEnded(t, retiredflows.MojaloopIncomingTransfer)
		awaitMoney(t, s, "green 1000.00 (held 0.00), blue 21.00")
		s.CheckBooks()
	})
}

func TestAChangedCopyOfAConversionsFlowMustBeBound(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newConvertingScheme(t, nil, nil)
		upgrade := s.payWithRetiredFlows(t)
		expectEnd(t, s, consent(t, s, s.Begin("earlier", conversionBody("125"))), "COMMITTED")
		s.DeployChangedCopy(retiredflows.MojaloopExchangeRate)
		upgrade()
		s.ExpectUnbound(s.Post("one", conversionBody("125")), "payment-transfer: mojaloop-transfer")

		s.bindRetiredFlows(t)
		expectEnd(t, s, consent(t, s, s.Begin("one", conversionBody("125"))), "COMMITTED")
		s.awaitEnded(t, retiredflows.MojaloopExchangeRate)

		s.run(t, "rail pause mojaloop --tenant greenbank --reason test --watch")
		expectEnd(t, s, consent(t, s, s.Begin("paused", conversionBody("125"))), "ABORTED ExtGenericServerError")
		expectConversions(t, s, 2)
	})
}
