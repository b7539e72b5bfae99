//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"path"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// postBatch returns the id of the batch that a request makes.
func (h *hub) postBatch(address, body string) string {
	var created struct{ PollingPath string }
	h.Ask(http.MethodPost, address, body, asJSON, asGreenbank, "X-CorrelationID: "+h.nextID()).JSON(h.t, &created)
	return path.Base(created.PollingPath)
}

func (h *hub) wage() string {
	return fmt.Sprintf(`{"requestId":%q,"debitParty":[{"key":"msisdn","value":%q}],"payeeDfspId":"acme",`+
		`"creditParty":[{"key":"msisdn","value":%q}],"amount":"10","currency":"USD"}`, h.nextID(), dev.Payer, wallet)
}

func (h *hub) sendWage() string { return h.postBatch("/batchtransactions", "["+h.wage()+"]") }

func (h *hub) retryWage(id string) string {
	return h.postBatch("/batchtransactions/"+id+"/retry", "{}")
}

// failWage sends a batch whose only row the rail rejects. The rail pays later ones.
func (h *hub) failWage() string {
	h.adapter.respond(rejected, rejected)
	id := h.sendWage()
	h.expectAt("/batch/Summary/"+id, `"failed":1,`)
	h.adapter.respond(done, rejected)
	return id
}

func (h *hub) succeedLate(id string) {
	h.adapter.respond(done, `{"state":"done","providerReference":"LATE-1"}`)
	h.callBack(h.awaitOrder().CallbackURL)
	h.await(dev.RowPaymentID("greenbank", id, 1), "COMMITTED")
}

func TestARetryIsNotSentAfterItsRowHasSucceededLate(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		first := h.failWage()
		h.onRail("pause", "acme")
		time.Sleep(10 * time.Second)
		retry := h.retryWage(first)
		time.Sleep(10 * time.Second)
		h.succeedLate(first)
		h.onRail("resume", "acme")
		h.waitFor(1, "/batch/Summary/"+retry, `"status":"COMPLETED"`)
		h.expectSends(1)
		h.expectAt("/api/v1/batches/"+retry+"/failed-rows", "earlier attempt")
		h.expectAt("/batch/Summary/"+h.retryWage(retry), `"skipped":1,`)
		h.expectBooks("green-1 990.00")
	})
}

func TestARowThatSucceedsAfterItWasPaidAgainIsAnException(t *testing.T) {
	for name, payAgain := range map[string]func(h *hub, first string) string{
		"by a retry":          (*hub).retryWage,
		"by a corrected file": func(h *hub, _ string) string { return h.sendWage() },
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			h := start(t, setup{})
			first := h.failWage()
			second := payAgain(h, first)
			h.expectAt("/batch/Summary/"+second, `"successful":1,`)
			h.succeedLate(first)
			time.Sleep(time.Minute)
			h.expectAt("/api/v1/inbox?open=true", "batch.row-paid-twice", second)
		})
	}
}

func TestAnOldRetryIsFoundAlthoughItHasCorrectedThePayee(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{args: []string{"--engine.idempotency.retention", "1m"}})
		first := h.sendWage()
		wage := dev.RowPaymentID("greenbank", first, 1)
		h.expectAt("/batch/Summary/"+first, `"successful":1,`)
		h.expectAt("/api/v1/transfers/"+wage, `"state":"COMMITTED"`)
		h.reverseDeposit(wage, "WRONG-1", "10")
		retry := h.postBatch("/batchtransactions/"+first+"/retry", `{"rows":[{"row":1,"payeeId":"254708374150"}]}`)
		h.expectAt("/batch/Summary/"+retry, `"successful":1,`)
		time.Sleep(4 * time.Minute) // Both batches leave the engine.

		h.approved(h.firstReturn(wage), "correct", `,"to":"source"`)
		h.expectAt("/api/v1/inbox?open=true", "batch.row-paid-twice", retry)
	})
}

func TestARetryHoldsARowThatEqualsAnother(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		first := h.failWage()
		h.expectAt("/batch/Summary/"+h.sendWage(), `"successful":1,`) // a bonus of the same amount
		if code, out, errs := h.Command("batch", "retry", first, "--tenant", "greenbank", "--watch", "--id", "again"); code != 1 {
			t.Errorf("a retry that holds its row exits with %d: %s%s", code, out, errs)
		}
		var draft struct {
			BatchID string `json:"heldBatchId"`
		}
		h.Ask(http.MethodPost, "/batchtransactions/"+first+"/retry", "{}", asJSON, asGreenbank, "X-CorrelationID: again").JSON(t, &draft)
		h.expectAt("/api/v1/batches/"+first+"/failed-rows", `"retriedBy":"`+draft.BatchID)
		h.expectAt("/api/v1/batches/held", draft.BatchID, `"totalAmount":"10.00"`)
		h.expectBooks("green-1 990.00")

		h.approveAction(h.approveBatch(draft.BatchID), "DONE")
		h.expectAt("/batch/Summary/"+draft.BatchID, `"successful":1,`)
		h.expectBooks("green-1 980.00")
	})
}

// The corrected file has the wage twice, and the late success stands for only one of them.
func TestACorrectedFileDoesNotSendARowThatHasSucceededLate(t *testing.T) {
	for name, scheduled := range map[string]bool{"its payment waits": false, "it has not started": true} {
		hubtest.Run(t, name, func(t *testing.T) {
			h := start(t, setup{})
			first := h.failWage()
			h.onRail("pause", "acme")
			time.Sleep(10 * time.Second)
			address := "/batchtransactions"
			if scheduled {
				address += "?executeAt=" + time.Now().Add(2*time.Minute).UTC().Format(time.RFC3339)
			}
			corrected := h.postBatch(address, "["+h.wage()+","+h.wage()+"]")
			time.Sleep(10 * time.Second)
			h.succeedLate(first)
			h.adapter.respond(done, none)
			h.onRail("resume", "acme")
			h.waitFor(3, "/batch/Summary/"+corrected, `"status":"COMPLETED"`)
			h.expectSends(2)
			h.expectAt("/api/v1/batches/"+corrected+"/failed-rows", "earlier attempt")
			h.expectAt("/batch/Summary/"+h.retryWage(corrected), `"skipped":1,`)
			h.expectBooks("green-1 980.00")
		})
	}
}
