//go:build integration || slow

package scenarios_test

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// A message is for a tenant that this hub does not serve: its sender is told, and nothing is started.
func TestN12_WrongTenant(t *testing.T) { hubtest.Test(t, testN12_WrongTenant) }

func testN12_WrongTenant(t *testing.T) {
	s := one(t)
	for _, tenant := range []string{"nobodysbank", "", "Greenbank", "greenbank "} {
		m := s.pay("PT1M", "release").callback("COMMITTED")
		m.Tenant = tenant
		want := http.StatusNotFound
		if tenant == "" {
			want = http.StatusBadRequest
		}
		if a := s.hand(m, ""); a.Status != want {
			t.Errorf("tenant %q: %d %s, want %d", tenant, a.Status, a.Body, want)
		}
	}
	if a := s.Ask(http.MethodGet, "/api/v1/instances?processDefinitionId="+contract.InboundMessage, ""); a.Body != "{\"items\":[]}\n" {
		t.Errorf("something was started: %s", a.Body)
	}
}

// An operator's message has no key, or one that nobody has: the operator is told.
func TestN13_OperatorMessageWithoutKey(t *testing.T) {
	hubtest.Test(t, testN13_OperatorMessageWithoutKey)
}

func testN13_OperatorMessageWithoutKey(t *testing.T) {
	s := one(t)
	p := s.pay("PT1S", "operator")
	m := p.callback("COMMITTED")
	m.Channel, m.Name, m.Key, m.Aliases = contract.ChannelOperator, "operator-recovery", "", nil
	if a := s.hand(m, ""); a.Status != http.StatusBadRequest {
		t.Errorf("no key: %d %s", a.Status, a.Body)
	}
	for _, c := range []struct {
		what, path, body string
		want             int
	}{
		{"unknown action", "/api/v1/inbox/unknown/burn", `{"reason":"n"}`, http.StatusNotFound},
		{"no reason", "/api/v1/inbox/unknown/dismiss", `{}`, http.StatusBadRequest},
		{"attached to nothing", "/api/v1/inbox/unknown/attach", `{"reason":"n"}`, http.StatusBadRequest},
		{"no JSON", "/api/v1/inbox/unknown/dismiss", `by grace`, http.StatusBadRequest},
	} {
		if a := s.Ask(http.MethodPost, c.path, c.body, "Content-Type: application/json"); a.Status != c.want {
			t.Errorf("%s: %d %s, want %d", c.what, a.Status, a.Body, c.want)
		}
	}
	if state := s.asksFor("unknown", "dismiss", `{"reason":"n"}`); state != contract.ActionStateFailed {
		t.Errorf("an unknown message: %s", state)
	}
	// With the payment's alias in place of a key, the operator's message arrives.
	m = p.callback("ABORTED")
	m.Channel, m.Name, m.Key, m.PatienceSeconds = contract.ChannelOperator, "operator-recovery", "", 3
	s.becomes(s.deliver(m).Instance, contract.InboxCorrelated)
	p.ends()
	s.money(untouched)
}
