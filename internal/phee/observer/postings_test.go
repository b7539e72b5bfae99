package observer

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestOnlyANewPaymentIsJudgedByItsPostings(t *testing.T) {
	amount, done := contract.Amount{Value: "10.00", Currency: "USD"}, contract.Result{Outcome: contract.Done}
	secondHoldLeft := []Intent{
		{Operation: contract.OpHold, Tenant: "green", Key: "p:hold", Amount: amount, Result: done},
		{Operation: contract.OpHold, Tenant: "green", Key: "p:more", Amount: amount, Result: done},
		{Operation: contract.OpCredit, Tenant: "blue", Key: "p:credit", Amount: amount, Result: done},
		{Operation: contract.OpBook, Tenant: "green", Key: "p:book", HoldKey: "p:hold", Amount: amount, Result: done},
	}
	for _, c := range []struct {
		name           string
		checked, ended bool
		decision       contract.Decision
		want           contract.State
	}{
		{"stored by an earlier release", false, true, "", contract.Committed},
		{"running", true, false, "", contract.Reserved},
		{"ended", true, true, "", contract.InDoubt},
		{"decided", true, true, contract.DecideDone, contract.Committed},
	} {
		p := Payment{
			Terms:   Terms{TransactionID: "p", Tenant: "green", PayeeTenant: "blue", Amount: amount, CheckPostings: c.checked},
			Intents: secondHoldLeft, Ended: c.ended, Decision: contract.OperatorDecision{Decision: c.decision},
		}
		if got := p.Status(); got.State != c.want {
			t.Errorf("%s: the payment is %+v, want %s", c.name, got, c.want)
		}
	}
}
