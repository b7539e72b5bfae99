package payment

import "testing"

func TestALateRefundIsRecognizedByTheReasonOfEachRelease(t *testing.T) {
	const ofFormat6 = "the rail rejected this refund and executed it later. With the payment's other refunds, the payer has got back " +
		"more than was paid. Recover or write off the excess, then decide retry to debit the account that refunds. " +
		"It refunds the payment p-1, on which these have drawn too: r-2"
	for _, reason := range []string{ofFormat6, ExcessReason("p-1", []string{"r-2"})} {
		if !AwaitsExcessDecision(&Payment{Blocked: reason}) {
			t.Errorf("%q is not recognized", reason)
		}
	}
}
