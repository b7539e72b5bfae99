//go:build integration || slow

package payments_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The payee is credited, and nobody knows it. The token goes back to the hold: hold and credit are sent again with the keys they had,
// and the money moves once. It does not go to where the hold is released: that would make money.
func TestAMovedTokenMovesNoMoneyTwice(t *testing.T) {
	hubtest.Test(t, testAMovedTokenMovesNoMoneyTwice)
}

func testAMovedTokenMovesNoMoneyTwice(t *testing.T) {
	p := dev.StartWithoutLegs(t, "")
	setFaults(t, p, dev.Fault{Kind: "answer-lost-after-commit", Target: "bluebank/credit", Count: 1}, dev.Fault{Kind: "error-5xx", Target: "bluebank/status", Share: 1})
	id := p.Begin("moved", dev.TransferBody("7.00", "USD"))
	p.Await(id, inDoubtSince(t, p))
	var payment struct{ ProcessInstanceKey string }
	p.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(t, &payment)
	instance := payment.ProcessInstanceKey

	move := func(to string, more ...string) dev.Result {
		return dev.Run(t, nil, append([]string{"instance", "move", instance, "--to", to, "--reason", "the ledger was restored", "--http-address", p.Addresses.HTTP}, more...)...)
	}
	if r := move("release_hold"); r.Code == 0 || !strings.Contains(r.Err, "it is unknown whether credit_payee moved money") {
		t.Errorf("the hold may be released beside a credit: %+v", r)
	}
	if r := dev.Run(t, nil, "instance", "move", instance, "--to", "release_hold"); r.Code != 2 || !strings.Contains(r.Err, "--reason is missing") {
		t.Errorf("without a reason nobody looks what it means for money: %+v", r)
	}
	if r := move("hold_money", "--dry-run"); r.Code != 0 || !strings.Contains(r.Out, "reuses its idempotency key") {
		t.Errorf("the preview: %+v", r)
	}
	if r := move("hold_money"); r.Code != 0 || !strings.Contains(r.Out, "to hold_money") {
		t.Fatalf("the move: %+v", r)
	}
	if end, _ := p.AwaitEnd(id); end.TransferState != "COMMITTED" {
		t.Errorf("after the move: %+v", end)
	}
	expectMoney(t, p, money(700))
}
