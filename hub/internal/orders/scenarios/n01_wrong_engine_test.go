//go:build integration || slow

package scenarios_test

import (
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// A callback reaches site green, and its payment lives at site blue.
func TestN1_WrongEngine(t *testing.T) {
	hubtest.Run(t, "it is handed over and settles the payment", func(t *testing.T) {
		blue, green := two(t)
		p := blue.pay("PT30S", "release").credited()
		r := green.deliver(p.callback("COMMITTED"))
		s := green.becomes(r.Instance, contract.InboxForwarded)
		if s.Peer != "blue" {
			t.Errorf("handed over to %q", s.Peer)
		}
		p.ends()
		blue.money(paid)
		green.money(untouched)
		// The scheme sends it again, to both: it has no further effect.
		if again := green.deliver(p.callback("COMMITTED")); !again.Duplicate {
			t.Error("the repeat is not known as one")
		}
		if again := blue.deliver(p.callback("COMMITTED")); !again.Duplicate {
			t.Error("the repeat at the owner is not known as one")
		}
		blue.money(paid)
	})
	hubtest.Run(t, "the owner is down, and gets it when it is back", func(t *testing.T) {
		blue, green := two(t)
		p := blue.pay("PT5M", "release").credited()
		p.has(`"sent"`) // before, its worker would go down with the job
		blue.leave()    // A worker that lacks the response to its last report would repeat it for a whole lease.
		blue.End(syscall.SIGKILL)
		r := green.deliver(p.callback("COMMITTED"))
		green.eventually("green keeps it", func() (string, bool) {
			s := green.status(r.Instance)
			return s.Reason, len(s.Silent) == 1
		})
		blue.run(blue.args...)
		p.site = blue
		green.becomes(r.Instance, contract.InboxForwarded)
		p.ends()
		blue.money(paid)
	})
	hubtest.Run(t, "contrast: plain publishing loses it", func(t *testing.T) {
		blue, green := two(t)
		p := blue.pay("PT1S", "release").credited()
		green.publish(p.callback("COMMITTED"), 30*time.Second)
		p.ends()
		blue.money(given)
	})
}

// As N1, for callbacks that name no payment.
func TestN1_WrongEngineWithoutAlias(t *testing.T) {
	hubtest.Run(t, "nothing but its key is known of it: whoever waits gets it, also a little later", func(t *testing.T) {
		blue, green := two(t)
		blue.hold.Store(true)
		p := blue.pay("PT1M", "release").credited()
		p.has(`"hold"`)
		m := p.callback("COMMITTED")
		m.Aliases, m.PatienceSeconds = nil, 30
		r := green.deliver(m)
		green.eventually("it is offered in vain", func() (string, bool) {
			s := green.status(r.Instance)
			return s.Reason, s.Asks > 0
		})
		blue.send <- struct{}{}
		if s := green.becomes(r.Instance, contract.InboxForwarded); s.Peer != "blue" {
			t.Errorf("%+v", s)
		}
		p.ends()
		blue.money(paid)
		green.money(untouched)
	})
	hubtest.Run(t, "nobody knows it: an orphan where it came in, once", func(t *testing.T) {
		blue, green := two(t)
		p := blue.pay("PT1M", "release")
		m := p.callback("COMMITTED")
		m.Aliases, m.Key = nil, "nobody"
		s := green.becomes(green.deliver(m).Instance, contract.InboxOrphaned)
		if len(s.Silent) > 0 || s.Asks < 1 {
			t.Errorf("%+v", s)
		}
		if a := blue.Ask("GET", "/api/v1/inbox", ""); a.Body != "{\"items\":[]}\n" {
			t.Errorf("blue has it too: %s", a.Body)
		}
	})
}
