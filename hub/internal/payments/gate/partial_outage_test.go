package gate_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/payments/gate"
)

func TestAKindThatFailsWhileOthersSucceed(t *testing.T) {
	prompt := func(id string) gate.Call {
		return gate.Call{Payment: id, Ticket: id, Lane: "collect", Kind: "collect", Effect: gate.Begin, OnRail: true}
	}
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
