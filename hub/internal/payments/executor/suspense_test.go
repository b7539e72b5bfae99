package executor_test

import (
	"context"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// charging is an account system that quotes a charge on every operation.
type charging struct{ ams.System }

func (c charging) Capabilities() ams.Capabilities {
	can := c.System.Capabilities()
	can.Fees = true
	return can
}

func (charging) Quote(_ context.Context, r ams.QuoteRequest) ams.Outcome[ams.Quote] {
	return ams.Done(ams.Quote{Reference: r.Reference, Amount: r.Amount, Fee: money.Amount{Minor: 25, Currency: "USD"}})
}

func TestMoneyDoesNotLeaveSuspenseWithACharge(t *testing.T) {
	for _, c := range []struct {
		role   payment.Role
		want   contract.State
		reason string
	}{
		{payment.RolePayer, contract.Committed, ""},
		{payment.RoleSuspense, contract.Aborted, "would charge the suspense account"},
	} {
		assignment, amount, green := terms(), money.Amount{Minor: 1050, Currency: "USD"}, payment.Place{Tenant: "green"}
		assignment.Legs = []payment.Leg{
			{ID: payment.PayerLeg, Side: payment.Debit, Role: c.role, Amount: amount, Place: green, Account: "payer"},
			{ID: payment.PayeeLeg, Side: payment.Credit, Role: payment.RolePayee, Amount: amount, Place: green, Account: "agent"},
		}
		h := startReady(t, contract.PaymentBetweenAccounts, assignment)
		system, _ := h.executor.Systems("green")
		h.executor.Systems = func(string) (ams.System, bool) { return charging{system}, true }
		h.run(time.Minute)
		h.expect(c.want, c.reason)
	}
}
