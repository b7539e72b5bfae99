//go:build integration || slow

package payments_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestAnotherFlowCannotReverseALeg(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startLegs(t, "", "")
		id := payWithLegs(t, h.Process, "original", "10.00")
		request := fmt.Sprintf(`{tenant: "bluebank", key: "undo", originalKey: "%s:credit"}`, id)
		h.deployModels(process("undo", "", job("reverse", "reverse", request)))
		if _, err := h.client.Create(t.Context(), "undo", map[string]any{}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		expectMoney(t, h.Process, "green 990.00 (held 0.00), blue 10.00")
	})
}

// The refunding tenant has bound a flow that adds a fee and a split.
func TestARefundIsNotChargedOrSplitAgain(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		own := "flows: {payment-transfer: own}, fees: {accounts: {USD: fees}}"
		h := startLegs(t, own, own)
		for _, tenant := range []string{dev.PayerBank, dev.PayeeBank} {
			openAccount(t, h.Process, "fees", tenant, "USD")
			openAccount(t, h.Process, "partner", tenant, "USD")
		}
		h.deployModels(process("own", onRejection, step("fee", `{amount: 1}`),
			step("split", `{amount: 2, account: "partner"}`), step("transfer", "")))
		id := payWithLegs(t, h.Process, "original", "10.00")
		expectMoney(t, h.Process, "green 989.00 (held 0.00), blue 8.00")
		expectRefund(t, h.Process, id, "back", "10.00", "COMMITTED")
		expectMoney(t, h.Process, "green 999.00 (held 0.00), blue 0.00")
	})
}
