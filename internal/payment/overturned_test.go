package payment

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
)

func TestOnlyAContradictionOverturnsAPaymentWhoseFlowWaits(t *testing.T) {
	const (
		paid     = "payout prepare:done reserve:done deliver:done book:done"
		rejected = "payout prepare:done reserve:done deliver:rejected release:done"
	)
	notice := func(finding Finding) Signal { return Signal{Notice: &Result{Finding: finding}} }
	revision := func(d contract.Decision) Signal { return Signal{Revises: true, Decision: &Decision{Decision: d}} }
	for _, c := range []struct {
		name, script string
		byOperator   bool
		signal       Signal
		want         bool
	}{
		{"the rail rejects what an operator has decided done", paid, true, notice(FoundRejected), true},
		{"an operator revises that decision", paid, true, revision(contract.DecideRejected), true},
		{"the rail confirms that decision", paid, true, notice(FoundDone), false},
		{"a callback proves nothing", paid, true, Signal{}, false},
		{"the rail's own success stands", paid, false, notice(FoundRejected), false},
		{"the rail pays what it has rejected", rejected, false, notice(FoundDone), true},
		{"an operator revises that rejection", rejected, false, revision(contract.DecideDone), true},
		{"the rail repeats its rejection", rejected, false, notice(FoundRejected), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := play(t, c.script)
			payout := p.first(p.Leg(PayeeLeg))
			payout.ByOperator = c.byOperator
			if IsOverturned(p) || !p.Status().State.Final() {
				t.Fatalf("before the signal, the payment is %+v", p.Status())
			}
			if c.signal.Decision != nil {
				applyDecision(p, payout, c.signal, 2000)
			} else {
				applyCallback(p, payout, c.signal, 2000)
			}
			if got := IsOverturned(p); got != c.want {
				t.Errorf("got %t, want %t", got, c.want)
			}
			if p.Flow.Ended = true; IsOverturned(p) {
				t.Error("a flow that has ended is overturned")
			}
		})
	}
}
