//go:build integration || slow

package payments_test

import (
	"testing"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The default flow would skip the copy's screening task.
func TestAChangedCopyOfLocalTransferMustBeBound(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startBound(t, "", "")
		h.DeployRetiredFlows()
		time.Sleep(2 * time.Second) // the hub reads the deployed versions once a second
		earlier := payWithLegs(t, h.Process, "earlier", "10.00")

		screened := customHub{h.Process, t, gatewaypb.NewGatewayClient(h.Dial())}
		screened.insert("hold_money")
		time.Sleep(2 * time.Second)
		body := dev.TransferBody("10.00", "USD")
		h.ExpectUnbound(h.Post("screened", body), "payment-transfer: local-transfer")
		if repeated := h.Begin("earlier", body); repeated != earlier {
			t.Errorf("the repeat names %s, want %s", repeated, earlier)
		}
		time.Sleep(5 * time.Second)
		expectMoneyNow(t, h.Process, money(1000))

		h.bind(bindsLocalTransfer, "")
		time.Sleep(5 * time.Second) // the hub reloads its file
		id, job := screened.pay("screened")
		expectMoneyNow(t, h.Process, money(1000))
		screened.complete(job, "")
		h.expectEnd(id, "COMMITTED")
		expectMoney(t, h.Process, money(2000))
	})
}
