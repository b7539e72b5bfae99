package executor_test

import (
	"context"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/executor"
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

// closing is an account system whose accounts are closed before anything is reversed.
type closing struct{ ams.System }

func (closing) Reverse(context.Context, ams.ReverseRequest) ams.Outcome[ams.Receipt] {
	return ams.Rejected[ams.Receipt](ams.CodeAccountClosed, "closed")
}

// noDebts has no account with a debt in collection.
type noDebts struct{ executor.Receivables }

func (noDebts) Owes(context.Context, *payment.Leg) bool { return false }

func TestADeniedCreditWhosePayerIsClosedGoesToSuspense(t *testing.T) {
	order := terms()
	order.Rules = payment.CurrentRules
	h := startReady(t, contract.PaymentBetweenAccounts, order)
	decide := func(d contract.Decision) {
		h.signal(payment.SignalDecision+string(d), payment.Signal{Reference: "p:credit", Decision: &payment.Decision{Decision: d}})
		h.run(time.Hour)
	}
	h.serve()
	h.serve()
	h.activate() // The worker dies before it sends the credit.
	systems, unreachable := h.executor.Systems, "blue"
	h.executor.Receivables = noDebts{}
	h.executor.Systems = func(tenant string) (ams.System, bool) {
		system, _ := systems(tenant)
		return closing{system}, tenant != unreachable
	}
	h.run(time.Hour)
	decide(contract.DecideDone)
	unreachable = ""
	h.run(24 * time.Hour)
	h.expect(contract.InDoubt, "no trace of it")

	decide(contract.DecideRejected)
	h.run(24 * time.Hour)
	h.expect(contract.Committed, "suspense")
	if paid := h.moved["blue/payee"]; paid.Minor != 0 {
		t.Errorf("the payee got %s, although an operator has rejected its credit", paid)
	}
}
