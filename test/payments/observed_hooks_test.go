//go:build integration || slow

package payments_test

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

// The tenant settings that bind the retired flows.
const (
	bindsLocalTransfer = "flows: {payment-transfer: local-transfer}"
	bindsMojaloopFlows = "scheme: mojaloop, flows: {payment-transfer: mojaloop-transfer, incoming-transfer: mojaloop-incoming-transfer}"
)

// startFeeWithoutLegs starts a hub whose tenants bind retired flows, and whose greenbank charges a fee.
func startFeeWithoutLegs(t *testing.T, binding string) hookHub {
	h := startHooks(t, binding+", "+feeHook, binding)
	h.DeployRetiredFlows()
	return h
}

func TestACancelledPaymentThatIsBookedLateKeepsItsFee(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startFeeWithoutLegs(t, bindsLocalTransfer)
		setFaults(t, h.Process, dev.Fault{Kind: "error-5xx", Target: "greenbank/book", Share: 1})
		id := h.Begin("late", dev.TransferBody("50.00", "USD"))
		testkit.Eventually(t, "the payee is credited", func() bool { return h.AccountOf("bluebank").Balance == "50.00" })
		h.cancel(id)
		time.Sleep(time.Minute) // the worker gives up
		setFaults(t, h.Process)
		time.Sleep(untilSwept + 5*time.Minute)
		h.expectEnd(id, "COMMITTED")
		h.expectBalances("949.25", "50.00", "0.75")
	})
}

func TestAPaymentThatIsCancelledBeforeItsFeeIsCreditedIsReported(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startFeeWithoutLegs(t, bindsLocalTransfer)
		setFaults(t, h.Process, dev.Fault{Kind: "error-5xx", Target: "greenbank/credit", Share: 1})
		id := h.Begin("no fee", dev.TransferBody("50.00", "USD"))
		testkit.Eventually(t, "the payer is debited", func() bool { return h.AccountOf("greenbank").Balance == "949.25" })
		time.Sleep(time.Second)
		h.cancel(id)
		expectListed(t, h.Process, id, "IN_DOUBT")
		if reason := h.Show(id).ErrorInformation; reason == nil || !strings.Contains(reason.ErrorDescription, "fee account") {
			t.Errorf("the reason is %+v", reason)
		}
		act(t, h.Process, "transfers/"+id+"/decide", `{"decision":"done","reason":"the payee is paid"}`, "grace")
		expectListed(t, h.Process, id, "COMMITTED")
		time.Sleep(time.Second)
		if breaks := h.Reconcile("greenbank", "").Breaks; len(breaks) != 1 || breaks[0].FoundAmount != "50.75" {
			t.Errorf("the breaks are %+v", breaks)
		}
	})
}

// A copy from before there were hooks has the id of the retired flow.
func TestAFlowThatSkipsTheHooksMovesNoMoney(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startFeeWithoutLegs(t, bindsLocalTransfer)
		skipHooks := strings.NewReplacer("paymentHooks = null", "true", "paymentHooks != null", "false")
		model := skipHooks.Replace(string(retiredflows.BPMN(retiredflows.LocalTransfer)))
		if _, err := h.client.Deploy(t.Context(), sdk.Resource{Name: "copy.bpmn", Content: []byte(model)}); err != nil {
			t.Fatal(err)
		}
		end, _ := h.AwaitEnd(h.Begin("skipped", dev.TransferBody("50.00", "USD")))
		if end.TransferState != "ABORTED" || !strings.Contains(end.ErrorInformation.ErrorDescription, "did not run the payment's hooks") {
			t.Errorf("got %s %+v", end.TransferState, end.ErrorInformation)
		}
		h.expectBalances("1000.00", "0.00", "0.00")
	})
}

func TestAFlowWithoutLegsChargesTheFeeOfItsHook(t *testing.T) {
	for scheme, binding := range map[string]string{"local": bindsLocalTransfer, "mojaloop": bindsMojaloopFlows} {
		hubtest.Run(t, scheme, func(t *testing.T) {
			h := startFeeWithoutLegs(t, binding)
			h.expectEnd(h.Begin("one", dev.TransferBody("50.00", "USD")), "COMMITTED")
			h.expectBalances("949.25", "50.00", "0.75")
		})
	}
}
