package payment

import "testing"

// A node of data format 6 finds a late refund by this text.
func TestLegacyExcessReasonIsTheReleasedText(t *testing.T) {
	const released = "the rail rejected this refund and executed it later. With the payment's other refunds, the payer has got back " +
		"more than was paid. Recover or write off the excess, then decide retry to debit the account that refunds. " +
		"It refunds the payment p-1, on which these have drawn too: r-2"
	got := LegacyExcessReason(ExcessReason("p-1", []string{"r-2"}))
	if got != released {
		t.Errorf("got %q", got)
	}
	if !AwaitsExcessDecision(&Payment{Blocked: got}) {
		t.Error("this version does not recognize the text")
	}
}
