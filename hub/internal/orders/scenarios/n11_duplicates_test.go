//go:build integration || slow

package scenarios_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// approve is an approval of a payment, by one of those who must.
func (p *payment) approve(by string) contract.Inbound {
	m := p.callback("APPROVED")
	m.Name, m.ID, m.Channel = "approval", "approval of "+p.id+" by "+by, contract.ChannelOperator
	m.Variables = json.RawMessage(`{"by":"` + by + `"}`)
	return m
}

// A message is delivered several times, and the flow waits for another one of the same name next.
func TestN11_DuplicateDelivery(t *testing.T) {
	hubtest.Run(t, "the copies satisfy nothing, and are recorded", func(t *testing.T) {
		s := one(t)
		p := s.start("test-twice", "", "")
		p.has(`"hold"`)
		for n := range 3 {
			if r := s.deliver(p.approve("grace")); r.Duplicate != (n > 0) {
				t.Errorf("copy %d: duplicate %t", n, r.Duplicate)
			}
		}
		time.Sleep(time.Second)
		s.money("green 1000.00 (held 10.50), blue 0.00")
		s.eventually("the copies are in the list", func() (string, bool) {
			body := s.Ask("GET", "/api/v1/inbox?outcome=duplicate", "").Body
			return body, strings.Count(body, `"outcome":"duplicate","open"`) == 2
		})
		s.deliver(p.approve("ada"))
		p.ends()
		s.money("green 989.50 (held 0.00), blue 0.00")
	})
	hubtest.Run(t, "contrast: plain publishing takes the copy for the second approval", func(t *testing.T) {
		s := one(t)
		p := s.start("test-twice", "", "")
		p.has(`"hold"`)
		s.publish(p.approve("grace"), 30*time.Second)
		s.publish(p.approve("grace"), 30*time.Second)
		p.ends()
		s.money("green 989.50 (held 0.00), blue 0.00")
	})
}
