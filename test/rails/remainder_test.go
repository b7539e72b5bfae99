//go:build integration || slow

package rails

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// decidePending has an operator decide the payout of a payment while its provider is still working on it.
func (h *hub) decidePending(id, decision, state string) {
	h.t.Helper()
	time.Sleep(5 * time.Second)
	h.run("transfer", "decide", id, decision, "--operation", "payout", "--reason", "test")
	h.await(id, state)
}

func TestAPayoutThatWasReturnedIsNotUnwoundByItsRail(t *testing.T) {
	for name, denial := range map[string]string{"rejected": rejected, "no trace": none} {
		withHub(t, name, setup{}, func(h *hub) {
			h.adapter.respond(pending, pending)
			payout := h.payOut("26.00")
			h.decidePending(payout, "done", "COMMITTED")
			time.Sleep(5 * time.Second)
			h.run("transfer", "return", payout, "--return-id", "RT1", "--amount", "10.00", "--reason", "test")
			h.expectBooks("green-1 984.00")

			h.adapter.respond(done, denial)
			h.expectAt("/api/v1/transfers/"+payout, `"state":"IN_DOUBT"`)
			h.expectAt("/api/v1/inbox?open=true", "payment.contradicted")
			h.expectRefusal("cannot be undone", "transfer", "decide", payout, "rejected")
			h.run("transfer", "decide", payout, "retry", "--reason", "test")
			time.Sleep(time.Minute)
			h.expectBooks("green-1 984.00")

			h.run("transfer", "decide", payout, "done", "--reason", "test")
			h.await(payout, "COMMITTED")
			time.Sleep(time.Minute)
			time.Sleep(time.Minute)
			awaitExceptions(h, 1) // The payer is still owed the rest.
			h.run("transfer", "return", payout, "--return-id", "RT2", "--amount", "16.00", "--reason", "test")
			h.expectBooks("green-1 1000.00")
			h.await(payout, "COMMITTED")
			time.Sleep(time.Minute)
			awaitExceptions(h, 0)
			h.expectSends(1)
		})
	}
}

// lastExit waits until a payment's money in suspense has some exits, and returns the id of the last one.
func (h *hub) lastExit(id string, exits int) string {
	h.t.Helper()
	var shown struct {
		Details struct{ Suspense []ops.Suspense }
	}
	testkit.Eventually(h.t, "the exits are listed", func() bool {
		h.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(h.t, &shown)
		return len(shown.Details.Suspense) == 1 && len(shown.Details.Suspense[0].Exits) == exits
	})
	return shown.Details.Suspense[0].Exits[exits-1].TransactionID
}

func TestARefundedAssignmentPutsItsMoneyBackInSuspense(t *testing.T) {
	withHub(t, "in parts", setup{}, func(h *hub) {
		green, _ := v1Clients(h)
		paid := h.accepted(h.report("IN-1", `"account":"typo"`, "20.00"))
		h.expectAt("/api/v1/suspense", paid)
		h.run("transfer", "assign", paid, "--account", "green-shop", "--reason", "test")
		wrong := h.lastExit(paid, 1)
		h.expectBooks("green-1 1000.00, green-shop 20.00")
		h.expectAt("/api/v1/transfers/"+paid+"/record", `"refundable":"20.00"`)
		expectText(h.t, h.onPayment(paid, "refund?dryRun=true", "").Body, "20.00 USD is refunded", "green-shop")

		h.run("transfer", "refund", wrong, "--reason", "it was the wrong loan")
		h.expectAt("/api/v1/suspense", paid, `"remaining":{"amount":"20.00","currency":"USD"},"assignable":true`)
		green.payment("GET /payments/"+paid, "", `"inSuspense":true`)
		green.payment("GET /payments/"+wrong, "", `"refunded":{"amount":"20.00","currency":"USD"}`)
		if queue := h.Ask(http.MethodGet, "/api/v1/suspense", "").Body; strings.Count(queue, `"remaining"`) != 1 {
			h.t.Errorf("the money is not exactly one item: %s", queue)
		}

		h.run("transfer", "assign", paid, "--account", "green-1", "--amount", "15.00", "--reason", "test")
		h.expectAt("/api/v1/suspense", `"remaining":{"amount":"5.00","currency":"USD"},"assignable":true`)
		tooMuch := []string{"transfer", "assign", paid, "--account", "green-1", "--amount", "6.00", "--reason", "too much"}
		if _, out, errs := h.Command(append(tooMuch, "--dry-run")...); !strings.Contains(errs, "only 5.00 USD left in suspense") {
			h.t.Errorf("a dry run of too much prints %s%s", out, errs)
		}
		h.Command(tooMuch...)
		h.run("transfer", "assign", paid, "--account", "green-shop", "--reason", "the rest")
		h.expectBooks("green-1 1015.00, green-shop 5.00")
		h.expectAt("/api/v1/transfers/"+paid, "has since left the suspense account")
	})
}

func TestAReversalCanTakeWhatAnAssigneeHasGivenBack(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		paid := h.accepted(h.report("IN-1", `"account":"typo"`, "20.00"))
		h.expectAt("/api/v1/suspense", paid)
		h.run("transfer", "assign", paid, "--account", "green-shop", "--reason", "test")
		assignment := h.lastExit(paid, 1)
		h.run("transfer", "refund", assignment, "--reason", "it was the wrong account")
		h.run("transfer", "return", paid, "--return-id", "RV1", "--amount", "8.00", "--reason", "test")
		h.expectReturns(paid, "[{booked}]")
		h.expectAt("/api/v1/suspense", `"remaining":{"amount":"12.00","currency":"USD"},"assignable":true`)
		h.run("transfer", "assign", paid, "--account", "green-shop", "--reason", "the rest")
		h.expectBooks("green-1 1000.00, green-shop 12.00")
	})
}

func (h *hub) expectNoRetry(id, body, want string) {
	h.t.Helper()
	response := h.Ask(http.MethodPost, "/batchtransactions/"+id+"/retry", body, asJSON, asGreenbank, "X-CorrelationID: "+h.nextID())
	if response.Status != http.StatusConflict || !strings.Contains(response.Body, want) {
		h.t.Fatalf("the retry gets %d %s, want %q", response.Status, response.Body, want)
	}
}

const firstRow = `{"rows":[{"row":1}]}`

// approveBatch requests the approval of a held batch, once the operations store has it.
func (h *hub) approveBatch(id string) (actionID string) {
	h.t.Helper()
	h.expectAt("/api/v1/batches/held", id)
	var acted struct{ Action struct{ ID string } }
	h.Ask(http.MethodPost, "/api/v1/batches/"+id+"/approve", `{"reason":"test"}`, asJSON).JSON(h.t, &acted)
	return acted.Action.ID
}

// retryWithApprover has two operators retry the first row of a batch, and expects that the approver is shown the risk.
func (h *hub) retryWithApprover(id string) {
	h.t.Helper()
	var draft struct{ BatchID string }
	response := h.Ask(http.MethodPost, "/api/v1/batches/"+id+"/retry", firstRow, asJSON, "X-CorrelationID: "+h.nextID())
	if err := json.Unmarshal([]byte(response.Body), &draft); err != nil || draft.BatchID == "" {
		h.t.Fatalf("no draft: %s", response.Body)
	}
	h.expectAt("/api/v1/batches/"+draft.BatchID+"/preview", `"risk":"its provider has`, `"rowsAtRisk":1`)
	action := h.approveBatch(draft.BatchID)
	expectText(h.t, h.run("action", "show", action), "1 of them may be paid twice")
	h.approveAction(action, "DONE")
	h.expectAt("/batch/Summary/"+draft.BatchID, `"successful":1,`)
}

func TestARowWhoseRejectionIsNotConfirmedNeedsAnApprover(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		h.adapter.respond(pending, pending)
		first := h.sendWage()
		h.decidePending(dev.RowPaymentID("greenbank", first, 1), "rejected", "ABORTED")
		h.expectAt("/api/v1/batches/"+first+"/failed-rows", `"outcome":"unconfirmed"`)
		h.adapter.respond(done, pending)
		h.expectNoRetry(first, "{}", "a retry must name it")
		h.expectNoRetry(first, firstRow, "with an approver")
		h.expectSends(1)
		h.retryWithApprover(first)
		h.expectBooks("green-1 990.00")
	})
}

func TestAReturnedWageCanBePaidAgain(t *testing.T) {
	returnWage := func(h *hub, amount string) (id string) {
		id = h.sendWage()
		h.expectAt("/batch/Summary/"+id, `"successful":1,`)
		h.reportReturn(returned("RT1", amount))
		h.expectAt("/batch/Summary/"+id, `"returned":1,`, `"returnedAmount":"`+amount+`"`)
		return id
	}
	withHub(t, "by a retry that names it", setup{}, func(h *hub) {
		first := returnWage(h, "10.00")
		h.expectNoRetry(first, "{}", "a retry must name it")
		h.expectAt("/batch/Summary/"+h.postBatch("/batchtransactions/"+first+"/retry", firstRow), `"successful":1,`)
		h.expectBooks("green-1 990.00")
	})
	withHub(t, "by a new file", setup{}, func(h *hub) {
		returnWage(h, "10.00")
		h.expectAt("/batch/Summary/"+h.sendWage(), `"successful":1,`)
		h.expectBooks("green-1 990.00")
	})
	withHub(t, "with an approver if a part came back", setup{}, func(h *hub) {
		first := returnWage(h, "9.00")
		h.expectNoRetry(first, firstRow, "with an approver")
		h.retryWithApprover(first)
		h.expectBooks("green-1 989.00")
	})
}

func TestTheIdsThatPayhubGivesToRowsMatchNoOtherBatch(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		green, _ := v1Clients(h)
		grant := func(phone string) (id string) {
			var created struct{ ID string }
			to := strings.Replace(walletParty, wallet, phone, 1)
			green.call("POST /batches", `{"payments":[`+v1Order(greenParty, to, "10.00", "")+`]}`, "Batch", &created)
			return created.ID
		}
		h.adapter.respond(rejected, rejected)
		north := grant(wallet)
		h.expectAt("/batch/Summary/"+north, `"failed":1,`)
		h.adapter.respond(done, rejected)
		h.expectAt("/batch/Summary/"+grant("254708374150"), `"successful":1,`)
		h.expectAt("/batch/Summary/"+h.retryWage(north), `"successful":1,`)
		h.expectBooks("green-1 980.00")
	})
}
