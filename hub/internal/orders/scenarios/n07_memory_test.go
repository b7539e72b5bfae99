//go:build integration || slow

package scenarios_test

import (
	"syscall"
	"testing"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// A provider calls back with an id of its own, and the process that had sent the request was killed in between.
func TestN7_CorrelationInMemory(t *testing.T) {
	callback := func(p *payment) contract.Inbound {
		m := p.callback("COMMITTED")
		m.Channel, m.ID, m.Key, m.PatienceSeconds = contract.ChannelGSMA, "server id 42 completed", "", 20
		m.Aliases = []contract.Alias{{API: "gsma", Key: "server-42"}}
		return m
	}
	key := sdk.OnceKey{Tenant: dev.PayerBank, API: "gsma", Key: "server-42"}
	hubtest.Run(t, "what it is bound to is in the log", func(t *testing.T) {
		s := one(t)
		p := s.pay("PT2M", "release").credited()
		if err := s.client.Bind(t.Context(), key, p.key); err != nil {
			t.Fatal(err)
		}
		p.has(`"hold"`) // else its job would wait for the end of its lease
		s.End(syscall.SIGKILL)
		s.run()
		s.becomes(s.deliver(callback(p)).Instance, contract.InboxCorrelated)
		p.ends()
		s.money(paid)
	})
	hubtest.Run(t, "the callback is faster than the answer that tells the provider's id", func(t *testing.T) {
		s := one(t)
		p := s.pay("PT2M", "release").credited()
		r := s.deliver(callback(p))
		if got := s.becomes(r.Instance, contract.InboxBuffered); got.Instance != 0 {
			t.Errorf("%+v", got)
		}
		if err := s.client.Bind(t.Context(), key, p.key); err != nil {
			t.Fatal(err)
		}
		s.becomes(r.Instance, contract.InboxCorrelated)
		p.ends()
		s.money(paid)
	})
}
