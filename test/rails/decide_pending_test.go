//go:build integration || slow

package rails

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAPendingPayoutIsDecidedWithAnApproval(t *testing.T) {
	for _, c := range []struct{ name, decision, state, books, later, finalBooks string }{
		{"done", "done", "COMMITTED", "green-1 990.00", done, "green-1 990.00"},
		{"rejected", "rejected", "ABORTED", "green-1 1000.00", rejected, "green-1 1000.00"},
		{"rejected and then paid", "rejected", "ABORTED", "green-1 1000.00", done, "green-1 990.00"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			h, second := startRouted(t, "", makerChecker...)
			h.adapter.respond(pending, pending)
			id := h.payRouted("10")
			// No gate holds a pending payout back, so this count is the operations store's.
			h.expectAt("/api/v1/places", `"rail":"acme","kind":"http","state":"up","backlog":1,"oldestWaiting":{"transactionId":"`+id)
			time.Sleep(time.Second)
			if _, _, errs := h.Command("transfer", "decide", id, c.decision, "--reason", "test"); !strings.Contains(errs, "operation to payout") {
				t.Errorf("a decision that names no operation gives %q", errs)
			}

			action := h.request("transfer", "decide", id, c.decision, "--operation", "payout")
			time.Sleep(time.Minute)
			h.expectBooks("green-1 1000.00 (held 10.00)")
			h.approveAction(action, "DONE")
			h.await(id, c.state)
			time.Sleep(time.Minute)
			h.expectBooks(c.books)

			h.adapter.respond(c.later, c.later)
			time.Sleep(10 * time.Minute)
			h.expectBooks(c.finalBooks)
			h.expectSends(1)
			expectOrders(t, second, 0)
		})
	}
}

func TestADecisionLapsesIfTheRailAcceptsThePayoutBeforeTheApproval(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{args: []string{"--operations.fourEyes", "decide"}})
		h.adapter.respond(lost, lost)
		id := h.payOut("10")
		h.Await(id, inDoubt("greenbank"))
		action := h.request("transfer", "decide", id, "rejected")

		h.adapter.respond(pending, pending)
		h.expectAt("/api/v1/transfers/"+id, `"state":"pending"`)
		h.approveAction(action, "FAILED")
		h.expectBooks("green-1 1000.00 (held 10.00)")
	})
}

func TestADecisionAgainstTheStatementHasAWarning(t *testing.T) {
	withHub(t, "only once it is reconciled", setup{}, func(h *hub) {
		const warning = "statement shows money for this payment"
		h.adapter.respond(lost, lost)
		id := h.payOut("10")
		h.Await(id, inDoubt("greenbank"))
		time.Sleep(2 * time.Second) // The operations store catches up.
		if preview := h.run("payment", "decide", id, "failed", "--dry-run"); strings.Contains(preview, warning) {
			h.t.Errorf("without a statement, the preview is %s", preview)
		}
		h.Reconcile("greenbank", "Reference,Amount,Currency\n"+id+",-10.00,USD\n", "--rail", "acme")
		if preview := h.run("payment", "decide", id, "failed", "--dry-run"); !strings.Contains(preview, warning) {
			h.t.Errorf("the preview lacks the statement's row: %s", preview)
		}
	})
}
