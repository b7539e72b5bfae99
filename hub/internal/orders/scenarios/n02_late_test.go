//go:build integration || slow

package scenarios_test

import (
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// The scheme's success comes after the payment has given up waiting for it, and a person must decide.
func TestN2_LateSuccess(t *testing.T) {
	hubtest.Run(t, "it is late, and attached to what the payment waits for now", func(t *testing.T) {
		s := one(t)
		p := s.pay("PT1S", "operator").credited()
		time.Sleep(1500 * time.Millisecond)
		r := s.deliver(p.callback("COMMITTED"))
		late := s.becomes(r.Instance, contract.InboxLate)
		if late.Instance != p.key || late.Desk.IsZero() {
			t.Errorf("%+v", late)
		}
		s.money(stuck)
		got := s.decide(late.Key, "attach", `{"reason":"the switch confirms it","target":"`+p.id+`","name":"operator-recovery"}`)
		if got.Outcome != contract.InboxCorrelated || got.Resolved.IsZero() {
			t.Errorf("%+v", got)
		}
		last := got.Steps[len(got.Steps)-1]
		if last.By != "grace" || last.Note != "the switch confirms it" || last.What != "attach" {
			t.Errorf("who decided what is not written down: %+v", last)
		}
		p.ends()
		s.money(paid)
	})
	hubtest.Run(t, "it comes in time for the next attempt", func(t *testing.T) {
		s := one(t)
		p := s.pay("PT1S", "again").credited()
		time.Sleep(1500 * time.Millisecond)
		s.becomes(s.deliver(p.callback("COMMITTED")).Instance, contract.InboxCorrelated)
		p.ends()
		s.money(paid)
	})
	hubtest.Run(t, "contrast: plain publishing leaves the payment stuck", func(t *testing.T) {
		s := one(t)
		p := s.pay("PT1S", "operator").credited()
		time.Sleep(1500 * time.Millisecond)
		s.publish(p.callback("COMMITTED"), time.Second)
		time.Sleep(2 * time.Second)
		s.money(stuck)
	})
}
