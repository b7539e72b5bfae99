//go:build integration || slow

package payments_test

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestManualReviewExample(t *testing.T) {
	hubtest.Test(t, testManualReviewExample)
}

func testManualReviewExample(t *testing.T) {
	h := taskHub{dev.Start(t, "", "--hub.tenants",
		"[{id: greenbank, defaultPayee: bluebank, hooks: {payer: {screening: {process: manual-review}}}}, bluebank]"), t}
	h.run("deploy", filepath.Join(dev.Root(), "examples", "manual-review"))
	expectEnd := func(id, state, code string, cents int) {
		t.Helper()
		if end, _ := h.AwaitEnd(id); end.TransferState != state || end.Code() != code {
			t.Errorf("got %+v, want %s %s", end, state, code)
		}
		expectMoney(t, h.Process, money(cents))
	}
	open := func(callerID string) (payment, task string) {
		t.Helper()
		payment = h.Begin(callerID, dev.TransferBody("100.01", "USD"))
		task = h.await(`{"state":"CREATED","candidateGroup":"reviewers"}`)
		if got := h.Show(payment); got.TransferState != "RECEIVED" {
			t.Errorf("under review: %+v", got)
		}
		return payment, task
	}
	complete := func(task, variables string) {
		t.Helper()
		h.run("task", "complete", task, "--vars", variables)
		h.await(`{"state":"COMPLETED","userTaskKey":"` + task + `"}`)
	}

	expectEnd(h.Begin("small", dev.TransferBody("100.00", "USD")), "COMMITTED", "", 10000)

	payment, task := open("approved")
	h.expect("GET /user-tasks/"+task, "", 200, `"name":"Review large payment"`, `"processName":"Manual review"`)
	h.expect("GET /user-tasks/"+task+"/form", "", 200, "Approve this payment")
	complete(task, `{"approved":true,"comment":"known customer"}`)
	expectEnd(payment, "COMMITTED", "", 20001)

	payment, task = open("declined")
	complete(task, `{"approved":"yes"}`)
	expectEnd(payment, "ABORTED", "REVIEW_DECLINED", 20001)

	if hubtest.InProcess() { // the clock is fake
		payment, _ = open("expired")
		time.Sleep(30 * time.Minute)
		expectEnd(payment, "ABORTED", "REVIEW_EXPIRED", 20001)
		h.await(`{"state":"CANCELED"}`)
	}
}
