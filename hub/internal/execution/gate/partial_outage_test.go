package gate_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/execution/gate"
)

func onRail(kind string, effect gate.Effect, id string) gate.Call {
	return gate.Call{Payment: id, Ticket: id, Lane: kind, Kind: kind, Effect: effect, OnRail: true}
}

func prompt(id string) gate.Call { return onRail("collect", gate.Begin, id) }

func TestAKindThatFailsWhileOthersSucceed(t *testing.T) {
	withGate(t, "waits alone, with a trial now and then", func(t *testing.T, g fixture) {
		for i := range 3 {
			g.call(prompt(fmt.Sprint(i)), gate.Unavailable)
			g.call(payout("wage"), gate.Responded)
		}
		for range 5 {
			if g.admits(prompt("new")) || !g.admits(payout("new")) || g.Status().State != gate.StateDown {
				t.Fatalf("only prompts should wait, and the rail should be shown as down: %+v", g.Status())
			}
			time.Sleep(20 * time.Second)
			if !g.admits(prompt("trial")) || g.admits(prompt("second trial")) {
				t.Fatal("exactly one trial should go out")
			}
			g.call(prompt("trial"), gate.Unavailable)
		}
		g.call(prompt("trial"), gate.Responded)
		if !g.admits(prompt("new")) || g.Status().State != gate.StateUp {
			t.Errorf("prompts still wait after one has succeeded: %+v", g.Status())
		}
	})
}

func TestAKindThatFailsOnAQuietRail(t *testing.T) {
	for _, failing := range []gate.Call{onRail("payout", gate.Begin, "a"), onRail("query of payout", gate.Read, "a")} {
		withGate(t, failing.Kind, func(t *testing.T, g fixture) {
			go g.Watch(t.Context(), func(context.Context) gate.Response { return gate.Unavailable })
			failThrice := func(call gate.Call) {
				for range 3 {
					g.call(call, gate.Unavailable)
				}
			}
			failThrice(failing)
			time.Sleep(10 * time.Second)
			if g.Refuses(prompt("trial")) || !g.admits(prompt("trial")) {
				t.Fatal("no prompt is tried, although none has failed")
			}
			g.call(prompt("trial"), gate.Responded)
			failThrice(failing)
			if g.Down() || g.Status().State != gate.StateDown {
				t.Fatalf("prompts should go on, and the rail should be shown as down: %+v", g.Status())
			}
			failThrice(prompt("new"))
			time.Sleep(time.Minute)
			if !g.Refuses(prompt("new")) {
				t.Error("a prompt is risked although prompts and reads fail")
			}
		})
	}
}

func TestPayoutsAreTriedAgainBeforeTheReadsRecover(t *testing.T) {
	withGate(t, "with doubling pauses", func(t *testing.T, g fixture) {
		go g.Watch(t.Context(), func(context.Context) gate.Response { return gate.Unavailable })
		trial := onRail("payout", gate.Begin, "a")
		trial.Payout = true
		for range 3 {
			g.call(trial, gate.Unavailable)
		}
		for _, seconds := range []time.Duration{45, 90, 180, 300, 300} {
			time.Sleep((seconds - 1) * time.Second)
			if !g.Refuses(trial) {
				t.Fatalf("a payout is tried before %d s have passed", seconds)
			}
			time.Sleep(time.Second)
			if g.Refuses(trial) || !g.admits(trial) {
				t.Fatalf("no payout is tried after %d s", seconds)
			}
		}
	})
}

func TestAnAccountSystemThatFailsOnlyItsWritesGetsLookups(t *testing.T) {
	lookup := gate.Call{Payment: "b", Ticket: "b", Lane: "lookup", AccountLookup: true}
	withGate(t, "they do not end the outage", func(t *testing.T, g fixture) {
		g.bringDown()
		if !g.admits(lookup) {
			t.Error("a lookup waits")
		}
		time.Sleep(5 * time.Second)
		g.call(lookup, gate.Responded)
		if !g.Down() {
			t.Error("the place is up")
		}
	})
	withGate(t, "until one of them fails", func(t *testing.T, g fixture) {
		g.bringDown()
		g.call(lookup, gate.Unavailable)
		if g.admits(lookup) {
			t.Error("a lookup passes")
		}
	})
}
