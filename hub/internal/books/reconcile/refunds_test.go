package reconcile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

func TestAReversalThatMakesARefundIsTheRefundsRow(t *testing.T) {
	const (
		paid     = "Receipt No.,Paid In,Withdrawn,Reason Type,Linked Transaction ID\nQX1,10,,Pay Bill Online,\n"
		refunded = paid + "QX2,,-10,Pay Bill Reversal,QX1\n"
	)
	for name, c := range map[string]struct{ started, statement, want string }{
		"linked":             {"2h", refunded, "2 matched"},
		"not linked":         {"2h", paid + "QX2,,-10,Pay Bill Reversal,\n", "2 matched"},
		"after midnight":     {"24h1s", refunded, "2 matched"},
		"another amount":     {"2h", paid + "QX2,,-9,Pay Bill Reversal,QX1\n", "back different-amount, 1 matched"},
		"one more reversal":  {"2h", refunded + "QX3,,-10,Pay Bill Reversal,QX1\n", "in different-state, 1 matched"},
		"the refund returns": {"2h", refunded + "QX3,10,,Pay Bill Reversal,QX2\n", "back different-state, 1 matched"},
	} {
		t.Run(name, func(t *testing.T) {
			w := traded()
			back := w.pay("back", contract.Committed, c.started, c.started)
			back.Payment.Inferred.Providers = map[string]string{"mpesaReceiptNumber": "QX2"}
			back.Details.Original, back.Details.Payee.Account = "in", ""
			w.post("back:book", "a", -1000, c.started)
			matched := w.run(t, c.statement).result.Statement.Matched
			expect(t, strings.Join(append(w.found, fmt.Sprint(matched, " matched")), ", "), c.want)
		})
	}
}

func TestMoneyThatLeavesTheSuspenseAccountCountsAsSuspense(t *testing.T) {
	leg := func(id string, side model.Side, role model.Role, account string, cents int64) model.Leg {
		amount := money.Amount{Minor: cents, Currency: "USD"}
		return model.Leg{ID: id, Side: side, Role: role, Account: account, Amount: amount, Place: model.Place{Tenant: "green"}}
	}
	original := &model.Payment{Legs: []model.Leg{
		leg("payer", model.Debit, model.RolePayer, "", 1000), leg("payee", model.Credit, model.RoleSuspense, "suspense", 900),
		leg("levy", model.Credit, model.RoleFee, "fees", 100),
	}}
	original.Legs[0].Rail = "acme"
	refund := model.RefundTerms(original, model.Refund{Parts: map[string]int64{"payer": 1000, "payee": 900, "levy": 100}})
	assignment := []model.Leg{
		leg("payer", model.Debit, model.RoleSuspense, "suspense", 900), leg("payee", model.Credit, model.RolePayee, "a", 900),
	}
	for want, legs := range map[string][]model.Leg{
		"books fees -1.00, books suspense -9.00, rail:acme refunds -10.00": refund.Legs,
		"books refunds 9.00, books suspense -9.00":                         assignment,
	} {
		var w world
		p := w.pay("p", contract.Committed, "1h", "1h")
		p.Payment, p.Details = &model.Payment{Legs: legs}, ops.TransferDetails{Original: "original"}
		var got []string
		for _, e := range w.run(t, "").outcome.Figures.Entries {
			got = append(got, fmt.Sprint(e.Place, " ", e.Category, " ", e.Amount))
		}
		expect(t, strings.Join(got, ", "), want)
	}
}
