//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestTheGuardsIntentsLiveAsLongAsThePayment(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "credit_payee", append(onFineract(t), "--engine.idempotency.retention", "5s")...)
		id, job := h.pay("slow")
		time.Sleep(12 * time.Second)
		h.complete(job, "")
		if end, _ := h.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("the payment is %s %+v", end.TransferState, end.ErrorInformation)
		}
		expectListed(t, h.Process, id, "COMMITTED")
		var notes struct{ Items []instanceRow }
		h.Ask(http.MethodGet, "/api/v1/instances?processDefinitionId="+flows.AccountNote, "").JSON(t, &notes)
		if len(notes.Items) > 0 {
			t.Errorf("the payment needed %d instances of %s", len(notes.Items), flows.AccountNote)
		}
	})
}

// A payment without a journal has its notes in instances of their own, which expire first.
func TestTheGuardRecoversAHoldWhoseNotesAreGone(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startCustom(t, "credit_payee", append(onFineract(t), "--engine.idempotency.retention", "5s")...)
		const id = "6f2d0c1e-0000-5000-8000-000000000001"
		startWithoutJournal(t, h.Process, id)
		job := h.take()
		time.Sleep(12 * time.Second)
		h.complete(job, "")
		if end, _ := h.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("the payment is %s %+v", end.TransferState, end.ErrorInformation)
		}
	})
}

func startWithoutJournal(t *testing.T, p *dev.Process, id string) {
	t.Helper()
	_, err := enginepb.NewEngineClient(p.Dial()).CreateOnce(t.Context(), &enginepb.CreateOnceRequest{
		TenantId: dev.PayerBank, Api: "transfer", IdempotencyKey: id, BodyHash: []byte{1}, BpmnProcessId: retiredflows.LocalTransfer,
		Variables: fmt.Sprintf(`{"transactionId":%q,"tenantId":"greenbank","payeeTenantId":"bluebank","payer":{"partyIdType":"MSISDN","partyIdentifier":%q},`+
			`"payee":{"partyIdType":"MSISDN","partyIdentifier":%q},"amount":{"amount":"10.00","currency":"USD"}}`, id, dev.Payer, dev.Payee),
	})
	if err != nil {
		t.Fatal(err)
	}
}
