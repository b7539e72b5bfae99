//go:build integration || slow

package payments_test

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestALateReversalEndsWhenTheCreditWasReversedUnderAnotherKey(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := &reconciled{Process: dev.StartWithoutLegs(t, ""), t: t}
		id := h.pay("late", "5000.00", "ABORTED")
		h.credit(id+":credit", "5000.00")
		h.plant(contract.JobReverse, contract.ReverseRequest{Tenant: dev.PayeeBank, Key: "by-a-clerk", OriginalKey: id + ":credit"})
		message := lateSuccess(t, h.Process, id)
		expectListed(t, h.Process, id, "IN_DOUBT")
		atDesk(t, h.Process, message, "refund")
		expectListed(t, h.Process, id, "ABORTED")
		h.AwaitEnd(id)
		expectMoney(t, h.Process, money(0))
	})
}
