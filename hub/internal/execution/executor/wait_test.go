package executor_test

import (
	"context"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// refusing is a rail that gives one result to every request.
type refusing struct {
	onRail
	result rail.Result
}

func (r refusing) Send(context.Context, rail.Operation) rail.Result { return r.result }

func currentPayout() payment.Terms {
	payout := terms()
	payout.Rules, payout.PayeeTenant, payout.PayeeRail = payment.CurrentRules, "", "acme"
	return payout
}

func TestAPayoutWaitsForADayWithABoundedJournal(t *testing.T) { waitForADay(t, nil) }

func waitForADay(t *testing.T, route []string) {
	for _, c := range []struct {
		name       string
		paused     bool
		result     rail.Result
		maxEntries int
	}{
		{"the rail is paused", true, rail.Result{State: rail.NotSent, Halted: true}, 20},
		{"every request is refused", false, rail.Result{State: rail.NotSent}, 220},
		{"the float stays empty", false, rail.Result{State: rail.Rejected, Halted: true, Scope: rail.ScopeAmount}, 110},
	} {
		t.Run(c.name, func(t *testing.T) {
			payout := currentPayout()
			payout.Route = route
			h := startReady(t, contract.PaymentPayout, payout)
			h.provider.paused = map[string]bool{"acme": c.paused}
			h.executor.Rails = func(payment.Place) (rail.Rail, bool) { return refusing{onRail{h.provider, "acme"}, c.result}, true }
			h.run(23 * time.Hour)
			if state := h.payment().Status().State; state != contract.Reserved {
				t.Fatalf("after 23 hours it is %s", state)
			}
			h.run(2 * time.Hour)
			h.expect(contract.Aborted, "")
			if entries := len(h.entries()); entries > c.maxEntries*max(len(route), 1) {
				t.Errorf("the journal has %d entries", entries)
			}
		})
	}
}

func TestAResultThatFitsNoOperationPutsOnlyANewPaymentInDoubt(t *testing.T) {
	states := map[payment.RulesVersion]contract.State{payment.FirstRules: contract.Received, payment.CurrentRules: contract.InDoubt}
	for rules, want := range states {
		payout := currentPayout()
		payout.Rules = rules
		h := startReady(t, contract.PaymentPayout, payout)
		lookup := h.activate()[0]
		h.execute(lookup)
		lookup.verdict.Report.Results = []payment.Result{{Reference: "p:payout", Finding: payment.FoundDone}}
		h.report(lookup)
		if got := h.payment().Status(); got.State != want {
			t.Errorf("under the rules %d the payment is %+v", rules, got)
		}
	}
}
