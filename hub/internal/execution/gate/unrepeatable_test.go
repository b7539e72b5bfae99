package gate_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/gate"
)

// credit is that of money which has arrived, at a credit-only system.
func credit(id string) gate.Call {
	return gate.Call{Payment: id, Ticket: id, Lane: "credit", Kind: "credit", Effect: gate.Repeat, NoLinger: true, Unrepeatable: true}
}

// loseThreeCredits takes the place down, and returns the switch of its health check.
func (g fixture) loseThreeCredits() (healthy *atomic.Bool) {
	healthy = &atomic.Bool{}
	go g.Watch(g.t.Context(), func(context.Context) gate.Response {
		if healthy.Load() {
			return gate.Responded
		}
		return gate.Unavailable
	})
	for _, id := range []string{"a", "b", "c"} {
		g.call(credit(id), gate.Failed)
	}
	return healthy
}

// sentCredits offers a lookup and a credit each second, and returns the seconds in which a credit went out.
func (g fixture) sentCredits(seconds int, response gate.Response) (sent []int) {
	for second := 1; second <= seconds; second++ {
		time.Sleep(time.Second)
		lookup, _ := g.Enter(g.t.Context(), gate.Call{Ticket: "lookup", Lane: "lookup", AccountLookup: true})
		lookup.Leave(gate.Responded, "")
		if slot, wait := g.Enter(g.t.Context(), credit("a")); wait == nil {
			slot.Leave(response, "HTTP 502")
			sent = append(sent, second)
		}
	}
	return sent
}

func TestUnrepeatableCreditsWaitOutAnOutage(t *testing.T) {
	withGate(t, "none goes out while the health check fails, although lookups succeed", func(t *testing.T, g fixture) {
		g.loseThreeCredits()
		if sent := g.sentCredits(3600, gate.Failed); len(sent) > 0 {
			t.Errorf("credits went out at %v", sent)
		}
	})
	withGate(t, "none goes out as a probe after lookups have failed", func(t *testing.T, g fixture) {
		for range 3 {
			g.call(gate.Call{AccountLookup: true}, gate.Unavailable)
		}
		time.Sleep(time.Hour)
		if g.admits(credit("a")) {
			t.Error("a credit is admitted")
		}
	})
	withGate(t, "a health check that passes wrongly costs ever fewer", func(t *testing.T, g fixture) {
		g.loseThreeCredits().Store(true)
		sent := g.sentCredits(1000, gate.Failed)
		rests := []int{10, 20, 40, 80, 160, 300, 300}
		if len(sent) != len(rests) {
			t.Fatalf("credits went out at %v", sent)
		}
		const untilNextProbe = 2
		for i, last := 0, 0; i < len(sent); i, last = i+1, sent[i] {
			if late := sent[i] - last - rests[i]; late < 0 || late > untilNextProbe {
				t.Errorf("credits went out at %v, want rests of %v", sent, rests)
			}
		}
	})
	withGate(t, "neither time nor a rate limit ends the wait", func(t *testing.T, g fixture) {
		g.loseThreeCredits().Store(true)
		time.Sleep(time.Hour)
		if sent := g.sentCredits(15, gate.Throttled); fmt.Sprint(sent) != "[1 11]" || g.Status().State != gate.StateDown {
			t.Errorf("credits went out at %v, and the place is %s", sent, g.Status().State)
		}
	})
	withGate(t, "no trial follows one that hangs, and a decided one ends the wait", func(t *testing.T, g fixture) {
		g.loseThreeCredits().Store(true)
		time.Sleep(time.Minute)
		trial, _ := g.Enter(t.Context(), credit("trial"))
		if sent := g.sentCredits(60, gate.Failed); len(sent) > 0 {
			t.Errorf("credits went out at %v", sent)
		}
		trial.Leave(gate.Responded, "")
		if sent := g.sentCredits(3, gate.Responded); len(sent) != 3 || g.Status().State != gate.StateUp {
			t.Errorf("credits went out at %v, and the place is %s", sent, g.Status().State)
		}
	})
}
