//go:build integration || slow

package scenarios_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// fail sets the faults of the account systems.
func (s *site) fail(faults ...dev.Fault) {
	s.t.Helper()
	body, err := json.Marshal(map[string]any{"faults": faults})
	if err != nil {
		s.t.Fatal(err)
	}
	if a := s.Ask(http.MethodPut, "/sim/faults", string(body)); a.Status >= 300 {
		s.t.Fatalf("%d %s", a.Status, a.Body)
	}
}

// What settles a late success meets every fault at every operation, and moves the money once.
func TestN3_LateSuccessUnderFaults(t *testing.T) {
	for _, c := range []struct {
		target string
		policy contract.LatePolicy
		want   string
	}{
		{"greenbank/hold", contract.LateBook, paid},
		{"greenbank/book", contract.LateBook, paid},
		{"bluebank/reverse", contract.LateReverse, untouched},
	} {
		for _, kind := range []string{"answer-lost-after-commit", "error-5xx", "stall", "wrong-id", "duplicate-answer"} {
			hubtest.Run(t, c.target+" "+kind, func(t *testing.T) {
				s := one(t)
				p := s.pay("PT1S", "release", map[string]any{"latePolicy": c.policy}).credited()
				p.ends()
				s.fail(dev.Fault{Kind: kind, Target: c.target, Count: 1, Delay: "100ms"})
				s.deliver(p.callback("COMMITTED"))
				s.money(c.want)
				if body := s.Ask(http.MethodGet, "/sim/faults", "").Body; !strings.Contains(body, `"hit":1`) {
					t.Errorf("the fault hit nothing: %s", body)
				}
			})
		}
	}
}

// The payer has spent the money meanwhile: the booking is tried again when a person says so (or an hour later).
func TestN3_LateSuccessWithoutMoney(t *testing.T) { hubtest.Test(t, testN3_LateSuccessWithoutMoney) }

func testN3_LateSuccessWithoutMoney(t *testing.T) {
	s := one(t)
	p := s.pay("PT1S", "release", map[string]any{"latePolicy": contract.LateBook}).credited()
	p.ends()
	other := s.pay("PT1H", "release", map[string]any{"amount": contract.Amount{Value: "995.00", Currency: "USD"}})
	other.has(`"hold"`)
	got := s.becomes(s.deliver(p.callback("COMMITTED")).Instance, contract.InboxLate)
	s.eventually("the booking is started", func() (string, bool) { now := s.status(p.late(got)); return now.Reason, now.Next == contract.InboxEnd })
	s.money("green 1000.00 (held 995.00), blue 10.50")
	s.deliver(other.callback("ABORTED"))
	other.ends()
	s.money(given)
	s.eventually("a person has it tried again", func() (string, bool) {
		o, err := s.client.PublishWithOutcome(t.Context(), sdk.Message{
			Name: contract.MessageOperatorDecision, CorrelationKey: p.id + ":late-hold", TimeToLive: time.Second,
			Variables: contract.OperatorMessage{Operator: contract.OperatorDecision{Decision: contract.DecideRetry, By: "grace", Reason: "there is money"}},
		})
		return "", err == nil && len(o.Instances) == 1
	})
	s.money(paid)
}

// late is the instance of the message with this status.
func (p *payment) late(status contract.InboundStatus) int64 {
	p.t.Helper()
	v, err := p.client.Lookup(p.t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: "inbox", Key: status.Key})
	if err != nil {
		p.t.Fatal(err)
	}
	return v.Key
}
