//go:build integration || slow

package payments_test

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// outcome is how a payment must end.
type outcome struct {
	state, code string
}

var (
	committed = outcome{"COMMITTED", ""}
	// wrongAccount: the look-up named an account that is not there, and the next step that used it was refused.
	wrongPayer = outcome{"ABORTED", "PayerNotFound"}
	wrongPayee = outcome{"ABORTED", "PayeeNotFound"}
)

// Every operation fails in every way at random, in many payments at once. In the end each one is final, and the money
// moved as often as payments say so.
func TestAStormOfFaults(t *testing.T) { hubtest.Test(t, testAStormOfFaults) }

func testAStormOfFaults(t *testing.T) {
	p := dev.Start(t, "")
	var faults []dev.Fault
	for _, kind := range []string{"answer-lost-after-commit", "error-5xx", "duplicate-answer"} {
		faults = append(faults, dev.Fault{Kind: kind, Target: "*/*", Share: 0.05})
	}
	for _, target := range []string{"greenbank/hold", "bluebank/credit", "greenbank/book"} {
		faults = append(faults, dev.Fault{Kind: "wrong-id", Target: target, Share: 0.1})
	}
	setFaults(t, p, faults...)
	const payments = 60
	var ids []string
	for i := range payments {
		ids = append(ids, p.Begin(fmt.Sprintf("storm-%d", i), dev.TransferBody("1.00", "USD")))
	}
	moved := 0
	for _, id := range ids {
		end, states := p.AwaitEnd(id)
		expectOrder(t, states)
		if end.TransferState == "COMMITTED" {
			moved++
		}
	}
	expectMoney(t, p, money(moved*100))
	if moved != payments { // nothing here refuses for good
		t.Errorf("%d of %d payments are COMMITTED", moved, payments)
	}
}

// expectation is what the books must say after each payment.
type expectation struct {
	p     *dev.Process
	cents int // that moved
	count int
}

func newExpectation(p *dev.Process) *expectation { return &expectation{p: p} }

// pay makes a payment that must end in a way, and compares the books.
func (e *expectation) pay(t *testing.T, name string, want outcome) dev.Transfer {
	t.Helper()
	e.count++
	id := e.p.Begin(fmt.Sprintf("%s-%d", name, e.count), dev.TransferBody("1.25", "USD"))
	end, states := e.p.AwaitEnd(id)
	if got := (outcome{end.TransferState, end.Code()}); got != want {
		t.Errorf("%s: ended %v (%+v), expected %v", name, got, end.ErrorInformation, want)
	}
	expectOrder(t, states)
	if want.state == "COMMITTED" {
		e.cents += 125
	}
	expectMoney(t, e.p, money(e.cents))
	return end
}
