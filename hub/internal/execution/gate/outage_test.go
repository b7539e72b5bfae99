package gate_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/gate"
)

// acceptedPrompts offers a new collection each second, and counts those that are not refused.
func (g fixture) acceptedPrompts(seconds int, accepted func(id string)) (count int) {
	for i := range seconds {
		time.Sleep(time.Second)
		if id := fmt.Sprint("new", i); !g.Refuses(prompt(id)) {
			count++
			accepted(id)
		}
	}
	return count
}

func TestCollectionsAreRefusedWhileTheirRailIsDown(t *testing.T) {
	lookup := func(id string) gate.Call { return onRail("", gate.Read, id) }
	bringDown := func(g fixture, by gate.Call) {
		go g.Watch(g.t.Context(), func(context.Context) gate.Response { return gate.Unavailable })
		for range 3 {
			g.call(by, gate.Unavailable)
		}
		time.Sleep(3 * time.Second)
	}
	withGate(t, "none is tried while lookups fail", func(t *testing.T, g fixture) {
		bringDown(g, lookup("a"))
		if got := g.acceptedPrompts(240, func(string) {}); got != 0 {
			t.Errorf("%d are accepted", got)
		}
		if got := g.acceptedPrompts(120, func(string) {}); got != 1 {
			t.Errorf("%d are accepted after five minutes, want one: the probe may be broken", got)
		}
	})
	for name, hanging := range map[string]func(string) gate.Call{"lookup": lookup, "request": prompt} {
		withGate(t, "no second one is tried while the "+name+" of the first hangs", func(t *testing.T, g fixture) {
			bringDown(g, onRail("payout", gate.Begin, "a"))
			if got := g.acceptedPrompts(240, func(id string) { g.Enter(t.Context(), hanging(id)) }); got != 1 {
				t.Errorf("%d are accepted", got)
			}
		})
	}
	withGate(t, "only trials are accepted while prompts alone fail", func(t *testing.T, g fixture) {
		for range 3 {
			g.call(prompt("a"), gate.Unavailable)
			g.call(payout("wage"), gate.Responded)
		}
		time.Sleep(3 * time.Second)
		if got := g.acceptedPrompts(60, func(id string) { g.call(prompt(id), gate.Unavailable) }); got != 3 {
			t.Errorf("%d are accepted in a minute", got)
		}
		if g.Refuses(onRail("payout", gate.Begin, "wage")) {
			t.Error("a payout is refused")
		}
	})
}

func TestAfterARecoveryTheOldestPaymentGoesFirst(t *testing.T) {
	withGate(t, "it looks most often, and its slot is reserved", func(t *testing.T, g fixture) {
		g.bringDown()
		var waiting []gate.Call
		var pauses []time.Duration
		for i := range 3 {
			waiting = append(waiting, payout(fmt.Sprint(i)))
			pauses = append(pauses, g.Remember(waiting[i], gate.Wait{For: time.Minute}))
			time.Sleep(time.Second)
		}
		if got := fmt.Sprint(pauses); got != "[2s 4s 6s]" {
			t.Errorf("they look again after %s", got)
		}
		g.call(query("a"), gate.Responded)
		if g.admits(payout("new")) || g.admits(waiting[2]) || !g.admits(waiting[0]) {
			t.Error("the one slot has not gone to the oldest")
		}
	})
}
