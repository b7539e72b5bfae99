//go:build integration || slow

package rails

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/test/payments/dev"
)

func firstPayment(batchID string) string { return dev.RowPaymentID("greenbank", batchID, 1) }

func TestAReturnedWageInSuspenseIsAssignedAndNotRefunded(t *testing.T) {
	withHub(t, "its payer is frozen", withSuspense, func(h *hub) {
		h.expectAt("/batch/Summary/"+h.sendWage(), `"successful":1,`)
		h.run("account", "block", "green-1", "--tenant", "greenbank", "--reason", "test")
		h.reportReturn(returned("BACK", "10"))
		h.expectBooks("green-1 990.00, green-shop 10.00")
		back := h.find("BACK")
		_, out, _ := h.Command("transfer", "refund", back, "--reason", "test")
		expectText(h.t, out, "assign it to the payer")
		h.run("account", "unblock", "green-1", "--tenant", "greenbank", "--reason", "test")
		h.run("transfer", "assign", back, "--account", "green-1", "--reason", "test")
		h.expectBooks("green-1 1000.00")
		h.expectSends(1)
	})
}

func TestAWageThatItsRailMayStillPayKeepsItsRisk(t *testing.T) {
	withHub(t, "after a return of an operator's success", setup{}, func(h *hub) {
		h.adapter.respond(pending, pending)
		first := h.sendWage()
		h.decidePending(firstPayment(first), "done", "COMMITTED")
		time.Sleep(2 * time.Second) // The operations store catches up.
		expectText(h.t, h.run("transfer", "return", firstPayment(first), "--return-id", "UNDO", "--reason", "test"), "this return is a loss")
		h.expectNoRetry(first, firstRow, "with an approver")
		h.adapter.respond(done, pending)
		h.retryWithApprover(first)

		h.reportReturn(rejected)
		h.expectAt("/api/v1/inbox?open=true", "payment.contradicted")
		awaitExceptions(h, 1) // It was paid once.
	})
	withHub(t, "in the retry of a retry", setup{}, func(h *hub) {
		h.adapter.respond(pending, pending)
		first := h.sendWage()
		h.decidePending(firstPayment(first), "rejected", "ABORTED")
		h.adapter.respond(rejected, pending)
		var second struct{ BatchID string }
		h.post("/api/v1/batches/"+first+"/retry", "second", firstRow).JSON(h.t, &second)
		h.approveAction(h.approveBatch(second.BatchID), "DONE")
		h.expectAt("/batch/Summary/"+second.BatchID, `"failed":1,`)
		h.adapter.respond(done, pending)
		h.retryWithApprover(second.BatchID)
	})
	withHub(t, "in a file that corrects its payee", setup{}, func(h *hub) {
		wage := "[" + h.wage() + "]"
		sendTo := func(payee string) string {
			return h.postBatch("/batchtransactions", strings.Replace(wage, wallet, payee, 1))
		}
		h.expectAt("/batch/Summary/"+sendTo("254700000001"), `"successful":1,`)
		h.adapter.respond(pending, pending)
		h.decidePending(firstPayment(sendTo("254700000002")), "rejected", "ABORTED") // The id of a paid row holds no other payee.
		h.expectAt("/batch/Summary/"+sendTo("254700000003"), "HELD")
		h.expectSends(2)
	})
}
