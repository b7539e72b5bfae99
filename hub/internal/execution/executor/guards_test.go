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

// startGuarded starts a transfer under the current rules, whose terms a test has changed.
func startGuarded(t *testing.T, change func(*payment.Terms)) *hub {
	order := terms()
	order.Rules = payment.CurrentRules
	change(&order)
	return startReady(t, contract.PaymentBetweenAccounts, order)
}

// wrapSystem changes the account system of one tenant.
func (h *hub) wrapSystem(tenant string, wrap func(ams.System) ams.System) {
	systems := h.executor.Systems
	h.executor.Systems = func(id string) (ams.System, bool) {
		system, known := systems(id)
		if id == tenant {
			return wrap(system), known
		}
		return system, known
	}
}

type unreachable struct{ ams.System }

func (unreachable) LookupParty(context.Context, ams.PartyID) ams.Outcome[ams.Party] {
	return ams.NotSent[ams.Party](errNetwork)
}

func TestOnlyAnUnattendedPaymentOutlastsAnOutage(t *testing.T) {
	most := money.Amount{Minor: 1050, Currency: "USD"}
	for name, c := range map[string]struct {
		change func(*payment.Terms)
		want   contract.State
	}{
		"live":             {func(*payment.Terms) {}, contract.Aborted},
		"an awaited start": {func(t *payment.Terms) { t.Start = &payment.Start{MaxDebit: most, Awaited: true} }, contract.Aborted},
		"any other start":  {func(t *payment.Terms) { t.Start = &payment.Start{MaxDebit: most} }, contract.Committed},
		"a batch row":      {func(t *payment.Terms) { t.BatchID = "b" }, contract.Committed},
	} {
		t.Run(name, func(t *testing.T) {
			h := startGuarded(t, c.change)
			working := h.executor.Systems
			h.wrapSystem("blue", func(s ams.System) ams.System { return unreachable{s} })
			h.run(10 * time.Minute)
			h.executor.Systems = working
			h.run(time.Hour)
			h.expect(c.want, "")
		})
	}
}

func TestAPayeeKeepsTheHolderOfItsOrder(t *testing.T) {
	for holder, want := range map[payment.Holder]contract.Code{{Account: "payee"}: "", {Account: "someone else"}: contract.CodePartyChanged} {
		h := startGuarded(t, func(t *payment.Terms) { t.PayeeAtAcceptance = holder })
		h.run(time.Hour)
		if status := h.payment().Status(); status.Code != want || (len(h.moved) == 0) != (want != "") {
			t.Errorf("ordered for %s:\n%s", holder, h.describe())
		}
	}
}

// misdating executes each credit, and dates its receipt by a clock that is years behind.
type misdating struct{ ams.System }

var longAgo = epoch.AddDate(-3, 0, 0)

func (m misdating) Credit(ctx context.Context, r ams.CreditRequest) ams.Outcome[ams.Receipt] {
	receipt, _ := m.System.Credit(ctx, r).Value()
	receipt.At = longAgo
	return ams.Done(receipt)
}

func (m misdating) Status(ctx context.Context, r ams.Reference) ams.Outcome[ams.Status] {
	status, _ := m.System.Status(ctx, r).Value()
	status.Receipt.At = longAgo
	return ams.Done(status)
}

func TestAReceiptThatLooksOldIsADoubt(t *testing.T) {
	h := startGuarded(t, func(*payment.Terms) {})
	h.wrapSystem("blue", func(s ams.System) ams.System { return misdating{s} })
	h.run(time.Hour)
	h.expect(contract.InDoubt, "dated long before")
	credit := h.payment().Operations[len(h.payment().Operations)-1]
	done := &payment.Decision{Decision: contract.DecideDone}
	h.signal(payment.SignalDecision+"1", payment.Signal{Reference: credit.Reference, Decision: done})
	h.run(time.Hour)
	h.expect(contract.Committed, "")
}
