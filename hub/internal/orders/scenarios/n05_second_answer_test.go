//go:build integration || slow

package scenarios_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// A second answer to the same question comes after the first one has settled it.
func TestN5_SecondAnswer(t *testing.T) {
	hubtest.Run(t, "the same again, as another message: a duplicate of the first", func(t *testing.T) {
		s := one(t)
		p := s.pay("PT1M", "release").credited()
		first := s.deliver(p.callback("COMMITTED"))
		p.ends()
		s.becomes(first.Instance, contract.InboxCorrelated)
		second := p.callback("COMMITTED")
		second.ID += " to the second attempt"
		if got := s.becomes(s.deliver(second).Instance, contract.InboxDuplicate); got.Of != first.Instance {
			t.Errorf("a duplicate of %d, want of %d", got.Of, first.Instance)
		}
		s.money(paid)
	})
	hubtest.Run(t, "another one: it contradicts the first, and a person is told", func(t *testing.T) {
		s := one(t)
		p := s.pay("PT1M", "release").credited()
		first := s.deliver(p.callback("COMMITTED"))
		p.ends()
		s.becomes(first.Instance, contract.InboxCorrelated)
		got := s.becomes(s.deliver(p.callback("ABORTED")).Instance, contract.InboxLate)
		if got.Contradicts != first.Instance || got.Next != contract.InboxDesk {
			t.Errorf("%+v", got)
		}
		if metrics := s.Manage("/metrics").Body; !strings.Contains(metrics, `payhub_inbox_contradictions_total{channel="mojaloop"} 1`) {
			t.Error("the contradiction is not counted")
		}
		s.money(paid)
	})
}
