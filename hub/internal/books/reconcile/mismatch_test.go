package reconcile

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

func TestAnApproverSeesThatARowDiffersFromItsPayment(t *testing.T) {
	payee := model.Leg{Side: model.Credit, Amount: money.Amount{Minor: 100_00, Currency: "KES"}, Place: model.Place{Rail: "mpesa"}}
	for _, c := range []struct {
		amount, direction string
		state             contract.State
		want              string
	}{
		{"-100.00", "out", contract.Committed, ""},
		{"100.00", "", contract.Committed, ""},
		{"100.00", "in", contract.Aborted, ""},
		{"100.00", "in", contract.Committed, "the row is money in, but the payment is 100.00 KES out"},
		{"-60.00", "out", contract.Committed, "the payment has another amount, 100.00 KES"},
	} {
		item := &ops.BreakItem{Place: "rail:mpesa", Amount: c.amount, Currency: "KES", Direction: c.direction}
		payout := ops.Transfer{State: string(c.state), Payment: &model.Payment{Legs: []model.Leg{payee}}}
		if got := Mismatch(ops.Break{Kind: ops.BreakMissingInHub, Item: item}, payout); got != c.want {
			t.Errorf("%+v gives %q", c, got)
		}
	}
}
