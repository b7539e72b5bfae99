//go:build integration || slow

package rails

import (
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAReturnThatIsRecordedAtTheWrongRailIsABreakAtBoth(t *testing.T) {
	for name, statementComesFirst := range map[string]bool{"before the statement": false, "after the statement": true} {
		t.Run(name, func(t *testing.T) {
			hubtest.Test(t, func(t *testing.T) {
				time.Sleep(time.Hour) // A payment at midnight may be on another day's statement.
				h, _ := startRouted(t, "")
				wrong := h.payRouted("10")
				h.await(wrong, "COMMITTED")
				h.adapter.respond(rejected, rejected)
				right := h.payRouted("10")
				h.await(right, "COMMITTED")
				time.Sleep(2 * time.Minute)

				var first, second floatAccount
				first.post(wrong+":payout", "Payout", -10_00)
				second.post(right+":payee-1:payout", "Payout", -10_00)
				second.post("BACK", "Came back", 10_00)
				reconcile := func() {
					time.Sleep(2 * time.Minute)
					h.Reconcile("greenbank", first.statement(), "--rail", "acme")
					h.Reconcile("greenbank", second.statement(), "--rail", "second")
				}
				if statementComesFirst {
					reconcile()
				}
				h.reverseDeposit(wrong, "BACK", "10")
				reconcile()
				mistake := h.firstReturn(wrong)
				h.expectAt("/api/v1/breaks/"+h.breakOfRow("Came back"), "the id of the return "+mistake, "rail:second")

				h.takeOffer("undo:" + mistake)
				h.book("Came back", "return --payment "+right)
				reconcile()
				h.expectBooks("green-1 990.00")
				h.expectReturned(wrong, false)
				h.expectReturned(right, true)
				h.expectJournalBalances(map[string]int{"rail:acme": -10, "rail:second": 0, "customers": 10})
				h.expectAt("/api/v1/work/items", `"items":[]`)
			})
		})
	}
}
