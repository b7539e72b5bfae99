//go:build integration || slow

package payments_test

import (
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

// The default flow would skip the copy's screening task. The restart without the binding stands for an upgrade.
func TestAChangedCopyOfLocalTransferMustBeBound(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startBound(t, bindsLocalTransfer, "")
		h.DeployRetiredFlows()
		body := dev.TransferBody("10.00", "USD")
		earlier := h.Begin("earlier", body)
		h.expectEnd(earlier, "COMMITTED")
		customHub{h.Process, t, gatewaypb.NewGatewayClient(h.Dial())}.insert("hold_money")
		time.Sleep(2 * time.Second) // the store follows the engine

		h.End(syscall.SIGTERM)
		h.bind("", "")
		h.Process = dev.Start(t, h.Data, "--config", h.config)
		h.ExpectUnbound(h.Post("screened", body), "payment-transfer: local-transfer")
		if repeated := h.Begin("earlier", body); repeated != earlier {
			t.Errorf("the repeat names %s, want %s", repeated, earlier)
		}
		time.Sleep(5 * time.Second)
		expectMoneyNow(t, h.Process, money(1000))

		h.bind(bindsLocalTransfer, "")
		time.Sleep(5 * time.Second) // the hub reloads its file
		screened := customHub{h.Process, t, gatewaypb.NewGatewayClient(h.Dial())}
		id, job := screened.pay("screened")
		expectMoneyNow(t, h.Process, money(1000))
		screened.complete(job, "")
		h.expectEnd(id, "COMMITTED")
		expectMoney(t, h.Process, money(2000))
	})
}

func TestAnotherTenantsCopyOfLocalTransferStopsNoPayment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startBound(t, "", bindsLocalTransfer)
		h.DeployRetiredFlows()
		h.DeployChangedCopy(retiredflows.LocalTransfer)
		payWithLegs(t, h.Process, "after the deployment", "10.00")

		h.Process = h.Again(syscall.SIGTERM, "--config", h.config)
		payWithLegs(t, h.Process, "after a restart", "10.00")
		expectMoney(t, h.Process, money(2000))
	})
}

// No node has seen a time without the copy, so only the operations store shows that greenbank has never used it.
func TestACopyOfLocalTransferStopsNoTenantThatHasNeverUsedIt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", dev.BindRetiredFlows(t)...)
		p.DeployRetiredFlows()
		p.DeployChangedCopy(retiredflows.LocalTransfer)
		p = p.Again(syscall.SIGTERM)
		payWithLegs(t, p, "first", "10.00")
	})
}
