package gate_test

import (
	"testing"
	"time"
)

func TestAShortageThatTheBalanceContradictsNeedsAStreak(t *testing.T) {
	withGate(t, "full wallets, and then a debit cap", func(t *testing.T, g fixture) {
		g.SetFloat(kes(1000))
		if !g.Covers(kes(1000)) || g.Covers(kes(1001)) {
			t.Error("a float of 1000 must cover 1000, and no more")
		}
		reject := func() { g.Suspect("payout", kes(100), time.Now(), "no funds") }
		for range 5 {
			reject()
			reject()
			if !g.admits(payout("wage")) {
				t.Fatal("two rejections hold back other payouts")
			}
			g.Executed("payout", kes(100), time.Now())
		}
		for range 3 {
			reject()
			g.Executed("payout", kes(99), time.Now()) // A smaller payout passes a cap.
		}
		if g.admits(payout("wage")) {
			t.Error("three rejections in a row hold nothing back")
		}
	})
}
