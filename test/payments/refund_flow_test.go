//go:build integration || slow

package payments_test

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// startWithRefundReview gives bluebank a refund flow whose job "review" follows the check, and may overrule it.
func startWithRefundReview(t *testing.T, flags ...string) hookHub {
	const review = `<bpmn:sequenceFlow id="reviewed" sourceRef="review" targetRef="allowed" />
<bpmn:serviceTask id="review"><bpmn:extensionElements><zeebe:taskDefinition type="review" /><zeebe:ioMapping>
<zeebe:output source='=if allow then refundCheck else {outcome: "rejected", code: "OTHER", reason: "too late"}' target="refundCheck" />
</zeebe:ioMapping></bpmn:extensionElements></bpmn:serviceTask></bpmn:process>`
	ready, _ := flows.Find(flows.Refund)
	model := strings.NewReplacer(
		`"refund"`, `"own-refund"`, `targetRef="allowed"`, `targetRef="review"`, "</bpmn:process>", review,
		"<bpmn:incoming>check_original_to_allowed", "<bpmn:incoming>reviewed",
	).Replace(string(ready.BPMN()))
	h := startBound(t, "", "flows: {refund: own-refund}", flags...)
	h.deployModels(sdk.Resource{Name: "own-refund.bpmn", Content: []byte(model)})
	return h
}

func TestARefundThatItsTenantsTaskRejectedStaysRejectedThroughARestore(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d := &disaster{t: t, backups: t.TempDir()}
		h := startWithRefundReview(t, "--backup.store", d.backups)
		id := payWithLegs(t, h.Process, "original", "10.00")
		accepted := askRefund(h.Process, id, "first", `{}`)
		review := h.nextJob("review")
		d.backUp(h.Process)
		h.complete(review, `{"allow":false}`)
		before := awaitAtPayee(t, h.Process, accepted)

		p := d.restore(h.Process)
		d.recover(p, 0)
		after := awaitAtPayee(t, p, accepted)
		if after.TransferState != "ABORTED" || after.ErrorInformation.ErrorDescription != before.ErrorInformation.ErrorDescription {
			t.Errorf("the refund is %+v, and was %+v", after, before)
		}
		time.Sleep(2 * time.Second) // The operations store catches up.
		for route, want := range map[string]string{"/v1/payments/": `"state":"ABORTED"`, "/api/v1/transfers/": `"state":"REJECTED"`} {
			if got := p.Ask("GET", route+after.TransactionID, "", "Platform-TenantId: "+dev.PayeeBank); !strings.Contains(got.Body, want) {
				t.Errorf("%s lacks %s: %s", route, want, got.Body)
			}
		}
		expectRefund(t, p, id, "second", "10.00", "COMMITTED")
	})
}

func TestAnApproverFreesTheAmountOfARefundWhoseFlowWasCancelled(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startWithRefundReview(t)
		id := payWithLegs(t, h.Process, "original", "10.00")
		var first dev.Transfer
		askRefund(h.Process, id, "first", `{}`).JSON(t, &first)
		review := h.nextJob("review")
		time.Sleep(2 * time.Second) // The operations store catches up.
		refundAnyway := []string{"transfer", "refund", id, "--despite", first.TransactionID, "--reason", "test", "-o", "json"}
		if _, _, problem := h.Command(refundAnyway...); !strings.Contains(problem, "despite: ") {
			t.Fatalf("a running refund can be set aside: %s", problem)
		}

		if err := h.client.Cancel(t.Context(), review.ProcessInstanceKey); err != nil {
			t.Fatal(err)
		}
		_, requested, _ := h.Command(refundAnyway...)
		approveRequested(t, h.Process, requested)
		h.complete(h.nextJob("review"), `{"allow":true}`)
		time.Sleep(2 * time.Second) // The refund's transfer runs.
		expectMoney(t, h.Process, money(0))
	})
}
