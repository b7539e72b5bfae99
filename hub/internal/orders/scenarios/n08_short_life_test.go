//go:build integration || slow

package scenarios_test

import (
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// A message is published with a life of 300 ms, and the engine or the flow is busy for longer.
func TestN8_VeryShortTTL(t *testing.T) {
	hubtest.Run(t, "the flow is a second late", func(t *testing.T) {
		s := newHeldSite(t)
		p := s.pay("PT1M", "release").credited()
		m := p.callback("COMMITTED")
		m.PatienceSeconds = 0 // what the channel asked for; its payment is known, so that it is late and not lost
		got := s.becomes(s.deliver(m).Instance, contract.InboxLate)
		s.send <- struct{}{}
		time.Sleep(time.Second)
		s.decide(got.Key, "attach", `{"reason":"it came too early","target":"`+p.id+`"}`)
		p.ends()
		s.money(paid)
	})
	hubtest.Run(t, "the engine is killed between the acknowledgement and the delivery", func(t *testing.T) {
		s := one(t)
		p := s.pay("PT2M", "release").credited()
		p.has(`"hold"`)
		r := s.deliver(p.callback("COMMITTED"))
		s.End(syscall.SIGKILL)
		s.run()
		s.becomes(r.Instance, contract.InboxCorrelated)
		p.ends()
		s.money(paid)
		if again := s.deliver(p.callback("COMMITTED")); !again.Duplicate {
			t.Error("the sender's retry is not known as one")
		}
		s.money(paid)
	})
	hubtest.Run(t, "contrast: plain publishing with 300 ms loses it", func(t *testing.T) {
		s := newHeldSite(t)
		p := s.pay("PT2S", "release").credited()
		s.publish(p.callback("COMMITTED"), 300*time.Millisecond)
		time.Sleep(time.Second)
		s.send <- struct{}{}
		p.ends()
		s.money(given)
	})
}
