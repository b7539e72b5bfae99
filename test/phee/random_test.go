//go:build slow

package phee_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/shape"
	"github.com/payhub/payhub/internal/sim/amssim"
	"github.com/payhub/payhub/internal/sim/simhub"
)

var seeds = flag.Uint64("seeds", 3, "how many seeds TestRandomPayments… runs with")

// Random payments through the published payer's and payee's flows, with faults of both account systems and of the switch, leases that
// run out and operators who decide: at the end the state of each agrees with what both ledgers say by themselves.
func TestRandomPaymentsAreToldTruly(t *testing.T) {
	const payments = 60
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			s := newStage(t, nil, flowsOfA...)
			rng := rand.New(rand.NewPCG(seed, 1)) // of the operators
			s.disturb(seed)
			all := make([]*payment, payments)
			for i := range all {
				all[i] = s.pay(flowA, nil)
			}
			s.settle(all, rng)
			count := map[contract.State]int{}
			for _, p := range all {
				state := p.state()
				count[state.State]++
				if wrong := p.disagrees(state.State); wrong != "" {
					t.Errorf("%s is %+v, and %s; its way: %v\n%s", p.id, state, wrong, p.way(), p.view().Variables)
				}
			}
			t.Logf("%d payments: %v; %d transfers at the switch", payments, count, len(s.scheme.Transfers()))
		})
	}
}

// disturb has a tenth of the account systems' operations and an eighth of the switch's calls go wrong.
func (s *stage) disturb(seed uint64) {
	accounts := rand.New(rand.NewPCG(seed, 2))
	kinds := []string{amssim.AnswerLostAfterCommit, amssim.Error5xx, amssim.DuplicateAnswer, amssim.WrongID}
	s.faults.Lock()
	s.faults.draw = func(string, string) string {
		if accounts.IntN(10) > 0 {
			return ""
		}
		return kinds[accounts.IntN(len(kinds))]
	}
	s.faults.Unlock()
	calls := rand.New(rand.NewPCG(seed, 3))
	faults := []requestFault{unreachable, lost, responseLost, twice, rejectedByCallback}
	s.scheme.mu.Lock()
	s.scheme.draw = func() requestFault {
		if calls.IntN(8) > 0 {
			return delivered
		}
		return faults[calls.IntN(len(faults))]
	}
	s.scheme.mu.Unlock()
	s.inject(simhub.Fault{Kind: simhub.Lost, To: green, Share: 0.05, Seed: seed})
}

// settle lets time pass, and operators decide, until every payment has ended or waits for a person.
func (s *stage) settle(all []*payment, rng *rand.Rand) {
	s.t.Helper()
	decided := map[string]int{}
	for range 800 { // only detects a hang: on a busy machine a round may get nothing done
		time.Sleep(150 * time.Millisecond)
		open := 0
		for _, p := range all {
			v := p.view()
			if v.Ended || v.Stuck {
				continue
			}
			open++
			way := p.way()
			if at := way[len(way)-1]; slices.Contains([]string{waitsUnknown, waitsBooking, waitsRelease}, at) && decided[p.id] < len(way) {
				decided[p.id] = len(way)
				p.decide(rng, at)
			}
		}
		if open == 0 {
			return
		}
		s.advance(minute)
	}
	for _, p := range all {
		if v := p.view(); !v.Ended && !v.Stuck {
			s.t.Errorf("%s does not end: %v", p.id, p.way())
		}
	}
}

// decide is an operator: one who looks the transfer up at the switch, or one who ends it as it is.
func (p *payment) decide(rng *rand.Rand, at string) {
	state := p.scheme.state(p.id)
	switch {
	case rng.IntN(4) == 0:
		p.operator(map[string]any{"operatorManualOverride": true})
	case at == waitsBooking || at == waitsRelease && state == shape.StateAborted:
		p.operator(map[string]any{})
	case state == shape.StateCommitted:
		p.operator(map[string]any{"transferState": state, "transferFailed": false})
	case state == shape.StateAborted || state == "":
		p.operator(map[string]any{"transferFailed": true})
	default: // reserved: nobody can know
		p.operator(map[string]any{"operatorManualOverride": true})
	}
}

// disagrees says how a state is not what the ledgers say, read by themselves; "" when it is.
func (p *payment) disagrees(state contract.State) string {
	at := func(tenant string, op contract.Operation) ams.State {
		status, ok := p.books[tenant].Status(p.t.Context(), ams.Reference(contract.Key(p.id, op))).Value()
		if !ok {
			p.t.Fatalf("%s gives no status of %s", tenant, op)
		}
		return status.State
	}
	hold, booked, credited := at(green, contract.OpHold), at(green, contract.OpBook) == ams.StateBooked, at(blue, contract.OpCredit) == ams.StateBooked
	truth := fmt.Sprintf("the hold is %s, booked %t, credited %t", hold, booked, credited)
	switch {
	case state == contract.Committed && !(booked && credited),
		state == contract.Aborted && (booked || credited || hold == ams.StateHeld),
		state != contract.Committed && booked && credited,
		!slices.Contains([]contract.State{contract.Committed, contract.Aborted, contract.InDoubt}, state):
		return truth
	}
	return ""
}
