//go:build integration || slow

package payments_test

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/internal/testkit/phee/retiredflows"
	"github.com/payhub/payhub/test/payments/dev"
)

// How long an account system may take to answer is a variable of the payment.
func TestAPaymentSaysHowLongItWaitsForAnswers(t *testing.T) {
	hubtest.Test(t, testAPaymentSaysHowLongItWaitsForAnswers)
}

func testAPaymentSaysHowLongItWaitsForAnswers(t *testing.T) {
	p := dev.StartWithoutLegs(t, "")
	setFaults(t, p, dev.Fault{Kind: "stall", Target: "greenbank/lookup-party", Count: 1, Delay: "3s"})
	engine := enginepb.NewEngineClient(p.Dial())
	created, err := engine.CreateOnce(t.Context(), &enginepb.CreateOnceRequest{
		TenantId: dev.PayerBank, Api: "test", IdempotencyKey: "impatient", BodyHash: []byte{1},
		BpmnProcessId: retiredflows.LocalTransfer, Version: -1,
		Variables: `{"transactionId":"impatient","tenantId":"greenbank","payeeTenantId":"bluebank","answerTime":"PT0.5S",` + strings.TrimPrefix(dev.TransferBody("1.00", "USD"), "{"),
	})
	if err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(60 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		found, err := engine.Lookup(t.Context(), &enginepb.LookupRequest{By: &enginepb.LookupRequest_ProcessInstanceKey{ProcessInstanceKey: created.ProcessInstanceKey}})
		if err != nil {
			t.Fatal(err)
		}
		if found.State == enginepb.InstanceState_INSTANCE_STATE_COMPLETED {
			if state := contract.PaymentState([]byte(found.Variables)); state.State != contract.Aborted || !strings.Contains(found.Variables, "no answer within PT0.5S") {
				t.Errorf("it ended %+v: %s", state, found.Variables)
			}
			return
		}
		if time.Now().After(end) {
			t.Fatalf("it is %s: %s", found.State, found.Variables)
		}
	}
}
