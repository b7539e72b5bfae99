package executor_test

import (
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// The backup has only the start of each payment, and the first rail cannot say that it never got a payout.
func TestAnAuditFindsThePayoutOnAnyRailOfItsRoute(t *testing.T) {
	for name, c := range map[string]struct {
		paused   map[string]bool
		payouts  int
		decision bool
		want     contract.State
	}{
		"the first rail has paid":  {nil, 1, false, contract.Committed},
		"the second rail has paid": {map[string]bool{"acme": true}, 1, false, contract.Committed},
		"no rail has paid":         {map[string]bool{"acme": true, "second": true}, 0, true, contract.Aborted},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHub(t, 1, readyFlow(contract.PaymentPayout), readyFlow(contract.PaymentChecks))
			h.provider.neverNone, h.provider.paused = "acme", c.paused
			h.start(contract.PaymentPayout, payment.Terms{
				TransactionID: "p", Tenant: "green", PayeeRail: "acme", Amount: contract.Amount{Value: "10.50", Currency: "USD"},
				Payer: contract.Party{Type: "MSISDN", ID: "payer"}, Payee: contract.Party{Type: "MSISDN", ID: "payee"},
				Controls: payment.Controls{Route: []string{"acme", "second"}},
			})
			backup := slices.Clone(h.rows)
			h.run(time.Minute)
			h.provider.paused = nil
			h.restore(backup)
			h.run(5 * time.Minute)
			if o := h.payment().Undecided(); c.decision && o != nil {
				decision := &payment.Decision{Decision: contract.DecideRejected}
				h.signal(payment.SignalDecision+"1", payment.Signal{Reference: o.Reference, Decision: decision})
				h.run(5 * time.Minute)
			}
			if h.payment().Status().State != c.want || len(h.provider.requests) != c.payouts || len(h.holds) > 0 {
				t.Errorf("after %d payouts, want %d and %s:\n%s", len(h.provider.requests), c.payouts, c.want, h.describe())
			}
		})
	}
}

func TestTheSettlementEndsOnceADoublePayoutIsRecovered(t *testing.T) {
	payout := terms()
	payout.PayeeTenant, payout.PayeeRail, payout.Route = "", "acme", []string{"acme", "second"}
	h := startReady(t, contract.PaymentPayout, payout)
	h.provider.first = rail.Pending
	h.work()
	first := h.provider.requests[0]
	h.provider.first = rail.Done
	for _, state := range []rail.State{rail.Rejected, rail.Done} {
		h.provider.finish(first, state)
		h.signal(payment.SignalCallback, payment.Signal{Reference: first.Reference})
		h.run(time.Minute)
	}
	h.expect(contract.InDoubt, "paid twice")

	h.add("rail", first.Amount.Neg())
	h.signal(payment.SignalDecision+"1", payment.Signal{
		Reference: "p:payee:reverse", Decision: &payment.Decision{Decision: contract.DecideDone},
	})
	h.run(time.Minute)
	h.expect(contract.Committed, "")
	if h.lookup().Settlement != 0 {
		t.Errorf("the settlement still runs:\n%s", h.describe())
	}
}

func TestAHaltedPayoutTakesOnlyRailsThatFit(t *testing.T) {
	for name, route := range map[string][]string{
		"the only fallback does not fit": {"acme", "misfit"},
		"the last fallback does not fit": {"acme", "second", "misfit"},
		"the last fallback fits":         {"acme", "misfit", "second"},
	} {
		t.Run(name, func(t *testing.T) {
			payout := terms()
			payout.PayeeTenant, payout.PayeeRail, payout.Route = "", "acme", route
			payout.Rules = payment.CurrentRules
			h := startReady(t, contract.PaymentPayout, payout)
			backup := slices.Clone(h.rows)
			h.provider.misfit, h.provider.first, h.provider.halts = "misfit", rail.Rejected, true
			h.run(time.Minute)
			h.provider.first, h.provider.halts = rail.Done, false
			h.run(10 * time.Minute)
			h.expect(contract.Committed, "")
			sent, paidOn := len(h.provider.requests), h.payment().Leg(payment.PayeeLeg).Rail
			triedSecond := len(payment.AttemptsOn(h.payment(), "second")) > 0
			if len(payment.AttemptsOn(h.payment(), "misfit")) > 0 || triedSecond != slices.Contains(route, "second") {
				t.Errorf("want attempts on exactly the rails that fit:\n%s", h.describe())
			}

			h.restore(backup)
			h.run(5 * time.Minute)
			h.expect(contract.Committed, "")
			if len(h.provider.requests) != sent || h.payment().Leg(payment.PayeeLeg).Rail != paidOn {
				t.Errorf("after a restore, want the same %d requests and the rail %s:\n%s", sent, paidOn, h.describe())
			}
		})
	}
}

// The fallback did not fit before the restore, so the first rail has paid at a retry. It fits now, which proves nothing about the past.
func TestAnAuditDoesNotPassOverARetryWhoseQueryFails(t *testing.T) {
	payout := terms()
	payout.PayeeTenant, payout.PayeeRail, payout.Route = "", "acme", []string{"acme", "second"}
	payout.Rules = payment.CurrentRules
	h := startReady(t, contract.PaymentPayout, payout)
	backup := slices.Clone(h.rows)
	h.provider.misfit, h.provider.first, h.provider.halts = "second", rail.Rejected, true
	h.run(time.Minute)
	h.provider.first, h.provider.halts = rail.Done, false
	h.run(10 * time.Minute)
	sent := len(h.provider.requests)

	h.provider.misfit, h.provider.silentAbout = "", h.provider.requests[sent-1].Reference
	h.restore(backup)
	h.run(5 * time.Minute)
	h.provider.silentAbout = ""
	h.run(10 * time.Minute)
	h.expect(contract.Committed, "")
	if len(h.provider.requests) != sent {
		t.Errorf("got %d requests, want the %d from before the restore:\n%s", len(h.provider.requests), sent, h.describe())
	}
}
