package executor_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// creditOnly counts its credits. It loses each response unless responds is set.
type creditOnly struct {
	ams.System
	credits  int
	responds bool
}

func (*creditOnly) Capabilities() ams.Capabilities { return ams.Capabilities{CreditOnly: true} }

func (c *creditOnly) Credit(_ context.Context, r ams.CreditRequest) ams.Outcome[ams.Receipt] {
	if c.credits++; c.responds {
		return ams.Done(ams.Receipt{Reference: r.Reference})
	}
	return ams.Unknown[ams.Receipt](errors.New("the connection was reset"))
}

// startCreditOnly starts a payment whose tenant blue has a credit-only account system.
func startCreditOnly(t *testing.T, flow string, terms payment.Terms) (*hub, *creditOnly) {
	terms.Rules = payment.CurrentRules
	h := startReady(t, flow, terms)
	systems := h.executor.Systems
	blue, _ := systems("blue")
	system := &creditOnly{System: blue}
	h.executor.Systems = func(tenant string) (ams.System, bool) {
		if tenant == "blue" {
			return system, true
		}
		return systems(tenant)
	}
	return h, system
}

func (h *hub) decideOn(reference string, d contract.Decision) {
	name := payment.SignalDecision + time.UnixMilli(h.clock).String()
	h.signal(name, payment.Signal{Reference: reference, Decision: &payment.Decision{Decision: d}})
	h.run(time.Hour)
	h.advance(time.Second)
}

func expectCredits(h *hub, system *creditOnly, credits int, state contract.State) {
	h.t.Helper()
	p := h.payment()
	if system.credits != credits || p.Status().State != state || state.Final() && !p.Closed() {
		h.t.Fatalf("%d credits were sent, want %d and %s:\n%s", system.credits, credits, state, h.describe())
	}
}

func TestOnlyAnOperatorRepeatsACreditAtACreditOnlySystem(t *testing.T) {
	histories := map[string]func(h *hub) (credits int){
		"the response is lost": func(*hub) int { return 1 },
		"the worker dies after the request": func(h *hub) int {
			h.execute(h.activate()[0])
			return 1
		},
		"the worker dies before the request": func(h *hub) int {
			h.activate()
			return 0
		},
		"two workers have the job": func(h *hub) int {
			first := h.activate()[0]
			h.advance(2 * lease)
			second := h.activate()[0]
			for _, j := range []*job{second, first} {
				h.execute(j)
				h.report(j)
			}
			return 1
		},
		"a restore loses the request": func(h *hub) int {
			backup := slices.Clone(h.rows)
			h.serve()
			h.restore(backup)
			return 1
		},
	}
	ends := map[contract.Decision]contract.State{
		contract.DecideDone: contract.Committed, contract.DecideRejected: contract.Aborted, contract.DecideResend: contract.Committed,
	}
	for name, history := range histories {
		for decision, end := range ends {
			t.Run(name+", "+string(decision), func(t *testing.T) {
				h, system := startCreditOnly(t, contract.PaymentBetweenAccounts, terms())
				h.serve() // the lookups
				h.serve() // the hold
				credits := history(h)
				h.run(time.Hour)
				h.decideOn("", contract.DecideRetry)
				expectCredits(h, system, credits, contract.InDoubt)
				if decision == contract.DecideResend {
					h.decideOn("p:credit", decision) // This response is lost too.
					expectCredits(h, system, credits+1, contract.InDoubt)
					credits, system.responds = credits+2, true
				}
				h.decideOn("p:credit", decision)
				expectCredits(h, system, credits, end)
			})
		}
	}
}

func TestAfterARestoreOnlyMoneyThatMayBeOldIsInDoubt(t *testing.T) {
	const undated, day = time.Duration(0), 24 * time.Hour
	for _, c := range []struct {
		// Both count from the restore.
		paid, reported time.Duration
		credits        int
		state          contract.State
		isRow          bool
	}{
		{-time.Second, time.Minute, 0, contract.InDoubt, false},
		{-time.Second, 3 * day, 0, contract.InDoubt, false},
		{30 * time.Second, 3 * day, 0, contract.InDoubt, false}, // The provider's clock may be ahead.
		{3 * time.Hour, 2 * time.Hour, 0, contract.InDoubt, false},
		{undated, 3 * day, 0, contract.InDoubt, false},
		{2 * time.Minute, 2 * time.Minute, 1, contract.Committed, false},
		{2 * time.Minute, 3 * day, 1, contract.Committed, false},
		{2 * time.Minute, 3 * day, 0, contract.InDoubt, true},
	} {
		h, system := startCreditOnly(t, contract.PaymentCollection, terms())
		system.responds = true
		h.cancel(h.owner)
		h.run(time.Hour)
		h.restore(h.rows)
		incoming := terms()
		incoming.TransactionID, incoming.Tenant, incoming.PayerRail, incoming.Received = "in", "", "acme", "R-1"
		incoming.Rules, incoming.Evidence.Row = payment.CurrentRules, c.isRow
		if c.paid != undated {
			incoming.PaidAt = h.clock + c.paid.Milliseconds()
		}
		h.advance(c.reported)
		h.start(contract.PaymentCollection, incoming)
		h.run(time.Hour)
		expectCredits(h, system, c.credits, c.state)
	}
}

func TestMoneyFromBeforeTheRetentionGoesToSuspense(t *testing.T) {
	incoming := terms()
	incoming.Tenant, incoming.PayerRail, incoming.Received, incoming.PaidAt = "", "acme", "R-1", 1
	h, _ := startCreditOnly(t, contract.PaymentCollection, incoming)
	h.executor.Retention = time.Hour
	h.run(time.Hour)
	if p := h.payment(); p.Leg(payment.PayeeLeg).Role != payment.RoleSuspense {
		t.Fatalf("the money is not in suspense:\n%s", h.describe())
	}
}

func TestACreditOnlySystemIsDebitedOnlyByHand(t *testing.T) {
	fromBlue := terms()
	fromBlue.Tenant, fromBlue.PayeeTenant, fromBlue.PayeeRail = "blue", "", "acme"
	h, _ := startCreditOnly(t, contract.PaymentPayout, fromBlue)
	h.run(time.Hour)
	h.expect(contract.Aborted, "takes only credits")

	fromBlue.PaidOut = "reversal-1"
	h, system := startCreditOnly(t, contract.PaymentPayout, fromBlue)
	h.run(time.Hour)
	h.expect(contract.InDoubt, "by hand")
	h.decideOn("p:hold", contract.DecideDone)
	expectCredits(h, system, 0, contract.Committed)
}
