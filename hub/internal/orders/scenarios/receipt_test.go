//go:build integration || slow

package scenarios_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const oneApproval, twoApprovals = "green 1000.00 (held 10.50), blue 0.00", "green 989.50 (held 0.00), blue 0.00"

// awaitingApproval starts a payment that needs two approvals, and returns when it waits for the first.
func (s *site) awaitingApproval() *payment {
	s.t.Helper()
	p := s.start("test-twice", "", "")
	p.has(`"hold"`)
	time.Sleep(time.Second)
	return p
}

func TestACallbackThatFindsItsInstanceCostsOneCommand(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := one(t)
		var p *payment
		var r received
		plain, commands := math.MaxInt, math.MaxInt
		for range 3 { // idle workers poll now and then, so the least count is the true one
			other := s.awaitingApproval()
			plain = min(plain, s.Cost(func() { s.publish(other.approve("grace"), 0) }).Commands) // one, and the exporter's position
			p = s.awaitingApproval()
			cost := s.Cost(func() { r = s.deliver(p.approve("grace")) })
			if commands = min(commands, cost.Commands); len(cost.Instances) > 0 {
				t.Errorf("the callback costs %s", cost)
			}
		}
		if commands > plain {
			t.Errorf("the callback costs %d commands, and PublishMessage %d", commands, plain)
		}
		if r.Status.Outcome != contract.InboxCorrelated || r.Status.Instance != p.key {
			t.Errorf("the receipt: %+v", r)
		}
		shown := s.Ask(http.MethodGet, "/api/v1/inbox/"+r.Key, "").Body
		for _, want := range []string{`"outcome":"correlated"`, fmt.Sprintf(`"instance":%d`, p.key), "/transfers/" + p.id} {
			if !strings.Contains(shown, want) {
				t.Errorf("operators do not see %s in %s", want, shown)
			}
		}
	})
}

func TestAReceiptIsExportedMaskedAndRebuildsTheList(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		dir, rebuilt := t.TempDir(), filepath.Join(t.TempDir(), "rebuilt.db")
		s := one(t, "--exporters", fmt.Sprintf("[{kind: file, dir: %q, filter: {include: [usual, message_memory]}}]", dir))
		p := s.awaitingApproval()
		m := p.approve("grace")
		m.Raw.Body = `{"partyIdentifier":"` + dev.Payee + `"}`
		r := s.deliver(m)
		time.Sleep(10 * time.Second) // until the exporter has flushed
		key := strings.TrimSpace(dev.Run(t, nil, "audit", "key", "--data", s.Data).Out)
		if result := dev.Run(t, nil, "operations", "rebuild", dir, "--store", rebuilt, "--public-key", key); result.Code != 0 {
			t.Fatalf("operations rebuild: %+v", result)
		}
		store, err := ops.Open(t.Context(), rebuilt)
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		got, err := store.InboundMessage(t.Context(), r.Key)
		shown, _ := json.Marshal(got)
		if err != nil || got.Status.Instance != p.key || strings.Contains(string(shown), dev.Payee) || strings.Contains(string(shown), dev.Payer) {
			t.Errorf("the rebuilt store has %s: %v", shown, err)
		}
	})
}

func TestConcurrentCopiesAreDeliveredOnceAcrossPartitions(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := one(t, "--engine.partitions", "3")
		time.Sleep(time.Second) // the test's flows reach every partition
		const payments = 6
		for range payments {
			p := s.awaitingApproval()
			var senders sync.WaitGroup
			for range 5 {
				senders.Go(func() { s.deliver(p.approve("grace")) })
			}
			senders.Wait()
			time.Sleep(5 * time.Second)
			p.has(`"by":"grace"`)
		}
		s.money("green 1000.00 (held 63.00), blue 0.00")
		if queue := s.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body; !strings.Contains(queue, `"items":[]`) {
			t.Errorf("the exception queue: %s", queue)
		}
	})
}

// flaky is an engine whose Correlate fails, after it took effect if applied is set.
type flaky struct {
	*sdk.Client
	applied bool
}

func (f flaky) Correlate(ctx context.Context, m sdk.Message, r sdk.Receipt) (sdk.PublishOutcome, error) {
	var err error
	if f.applied {
		_, err = f.Client.Correlate(ctx, m, r)
	}
	return sdk.PublishOutcome{}, errors.Join(err, context.DeadlineExceeded)
}

func TestAMessageWhoseCorrelateFailsIsDeliveredOnce(t *testing.T) {
	for name, applied := range map[string]bool{"the request is lost": false, "the response is lost": true} {
		hubtest.Run(t, name, func(t *testing.T) {
			s := one(t)
			p := s.awaitingApproval()
			r, err := inbox.New(flaky{s.client, applied}).Receive(t.Context(), p.approve("grace"))
			if err != nil {
				t.Fatal(err)
			}
			if got := s.becomes(r.InstanceKey, contract.InboxCorrelated); got.Instance != p.key {
				t.Errorf("%+v", got)
			}
			if !s.deliver(p.approve("grace")).Duplicate {
				t.Error("the sender's retry is not a duplicate")
			}
			time.Sleep(time.Second)
			s.money(oneApproval)
		})
	}
}

func TestAnIDWithAnotherContentIsAnotherMessage(t *testing.T) {
	for name, engine := range map[string]func(*sdk.Client) inbox.Engine{
		"by a receipt":   func(c *sdk.Client) inbox.Engine { return c },
		"by an instance": func(c *sdk.Client) inbox.Engine { return flaky{Client: c} },
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			s := one(t)
			p := s.awaitingApproval()
			first := p.approve("grace")
			s.deliver(first)
			second := first
			second.Variables = json.RawMessage(`{"by":"ada"}`)
			if r, err := inbox.New(engine(s.client)).Receive(t.Context(), second); err != nil || r.Duplicate {
				t.Fatalf("%+v, %v", r, err)
			}
			s.money(twoApprovals)
			for _, m := range []contract.Inbound{second, first} {
				if !s.deliver(m).Duplicate {
					t.Errorf("a copy of %s is not a duplicate", m.Variables)
				}
				// A copy that gets an instance must find the earlier delivery. No third approval is awaited, so a new one would stay buffered.
				r, err := inbox.New(flaky{Client: s.client}).Receive(t.Context(), m)
				if err != nil {
					t.Fatal(err)
				}
				if !r.Duplicate {
					s.becomes(r.InstanceKey, contract.InboxCorrelated)
				}
			}
		})
	}
}
