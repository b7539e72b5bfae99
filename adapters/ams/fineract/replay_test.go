package fineract_test

import (
	"errors"
	"testing"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// A restore has lost a payment, and its caller repeats it after the fees have changed.
func TestAReplayForAnotherAmountIsNoSuccess(t *testing.T) {
	for name, route := range routes {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, route)
			lost := f.payment("lost", "switch")
			hold := lost.do(lost.leg("alice", -300))
			lost.do(lost.leg("bob", 200))
			expectOtherEffect := func(what string, outcome ams.Outcome[ams.Receipt]) {
				t.Helper()
				if !errors.Is(outcome.Err(), amscall.ErrOtherEffect) {
					t.Errorf("%s for another amount gives %s", what, outcome)
				}
			}
			expectOtherEffect("an open hold", lost.send(lost.leg("alice", -310)))
			lost.do(lost.next(ams.OperationBook, hold))

			larger := lost.leg("alice", -310)
			expectOtherEffect("a booked hold", lost.send(larger))
			expectOtherEffect("a booking", lost.send(lost.next(ams.OperationBook, larger)))
			expectOtherEffect("a credit", lost.send(lost.leg("bob", 190)))
			lost.do(hold)
			f.expect("alice", 700, 0)
			f.expect("bob", 200, 0)
		})
	}
}
