//go:build integration || slow

package payments_test

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// An operation whose answer is lost, at an account system that does not answer the question for the status either, is
// in doubt: the channel says so, nothing is released, and a person's decision ends it.
func TestAPersonDecidesWhatStaysUnknown(t *testing.T) {
	for _, c := range []struct {
		name, bank, operation, kind, decision string
		clear                                 bool // the account system answers again before the decision
		meanwhile                             string
		want                                  outcome
		moved                                 int
	}{
		{
			name: "the credit is found in the books", bank: "bluebank", operation: "credit", kind: "answer-lost-after-commit",
			decision: "done", meanwhile: "green 1000.00 (held 7.00), blue 7.00", want: committed, moved: 700,
		},
		{
			name: "the credit is ruled out", bank: "bluebank", operation: "credit", kind: "error-5xx",
			decision: "rejected", meanwhile: "green 1000.00 (held 7.00), blue 0.00", want: outcome{"ABORTED", "ExtGenericServerError"},
		},
		{
			name: "the credit is rejected although it was executed: it is reversed", bank: "bluebank", operation: "credit", kind: "answer-lost-after-commit",
			decision: "rejected", meanwhile: "green 1000.00 (held 7.00), blue 7.00", want: outcome{"ABORTED", "ExtGenericServerError"},
		},
		{
			name: "the credit is asked for again", bank: "bluebank", operation: "credit", kind: "answer-lost-after-commit", clear: true,
			decision: "retry", meanwhile: "green 1000.00 (held 7.00), blue 7.00", want: committed, moved: 700,
		},
		{
			name: "the hold is ruled out: it is released all the same", bank: "greenbank", operation: "hold", kind: "answer-lost-after-commit",
			decision: "rejected", meanwhile: "green 1000.00 (held 7.00), blue 0.00", want: outcome{"ABORTED", "GenericPayerError"},
		},
		{
			name: "the booking is found in the books", bank: "greenbank", operation: "book", kind: "answer-lost-after-commit",
			decision: "done", meanwhile: "green 993.00 (held 0.00), blue 7.00", want: committed, moved: 700,
		},
		{
			name: "the booking is ruled out: it is sent again", bank: "greenbank", operation: "book", kind: "error-5xx", clear: true,
			decision: "rejected", meanwhile: "green 1000.00 (held 7.00), blue 7.00", want: committed, moved: 700,
		},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			p := dev.StartWithoutLegs(t, "")
			setFaults(t, p,
				dev.Fault{Kind: c.kind, Target: c.bank + "/" + c.operation, Count: 1},
				dev.Fault{Kind: "error-5xx", Target: c.bank + "/status", Share: 1})
			id := p.Begin("doubt", dev.TransferBody("7.00", "USD"))
			seen, states := p.Await(id, inDoubtSince(t, p))
			if seen.TransferState != "RESERVED" || seen.ErrorInformation.ErrorDescription == "" {
				t.Errorf("in doubt it shows as %+v", seen)
			}
			expectMoney(t, p, c.meanwhile)
			if c.clear {
				setFaults(t, p)
			}
			decide(t, p, id, c.operation, c.decision)
			end, rest := p.AwaitEnd(id)
			if got := (outcome{end.TransferState, end.Code()}); got != c.want {
				t.Errorf("ended %v (%+v), expected %v", got, end.ErrorInformation, c.want)
			}
			expectOrder(t, distinct(append(states, rest...)))
			expectMoney(t, p, money(c.moved))
		})
	}
}
