//go:build integration || slow

package scenarios_test

import (
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// The answer comes before the flow has come to where it waits for it.
func TestN4_EarlyCallback(t *testing.T) { hubtest.Test(t, testN4_EarlyCallback) }

func testN4_EarlyCallback(t *testing.T) {
	s := newHeldSite(t)
	p := s.pay("PT1M", "release").credited()
	p.has(`"hold"`)
	m := p.callback("COMMITTED")
	m.PatienceSeconds = 30
	r := s.deliver(m)
	if got := s.becomes(r.Instance, contract.InboxBuffered); got.Instance != p.key {
		t.Errorf("it is not known whose it is: %+v", got)
	}
	s.money(stuck)
	s.send <- struct{}{}
	p.ends()
	s.money(paid)
}

// newHeldSite is a site whose payments wait, before they wait for an answer, until the test lets them.
func newHeldSite(t *testing.T) *site {
	t.Helper()
	s := one(t)
	s.hold.Store(true)
	return s
}
