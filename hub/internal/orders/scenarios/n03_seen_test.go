//go:build integration || slow

package scenarios_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// told is one call back to the caller of a payment.
type told struct {
	EventID       string `json:"eventId"`
	EventNumber   int    `json:"eventNumber"`
	TransferState string `json:"transferState"`
}

// listener is a payment whose caller is called back.
type listener struct {
	*payment
	mu    sync.Mutex
	heard []told
}

// listened has the payment known to /channel, and its caller called back, as if the payment API had started it.
func (p *payment) listened() *listener {
	p.t.Helper()
	l := &listener{payment: p}
	receiver := hubtest.NewServer(p.t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var now told
		if err := json.NewDecoder(r.Body).Decode(&now); err != nil || r.Header.Get("X-SIGNATURE") == "" {
			p.t.Errorf("called back with %+v, signed %q: %v", now, r.Header.Get("X-SIGNATURE"), err)
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		l.heard = append(l.heard, now)
	}))
	p.t.Cleanup(receiver.Close)
	if err := p.client.Bind(p.t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: "transfer", Key: p.id}, p.key); err != nil {
		p.t.Fatal(err)
	}
	_, _, err := p.client.CreateOnce(p.t.Context(), callback.Once(flows.CallbackDelivery, dev.PayerBank, contract.CallbackOrder{API: "transfer", TransactionID: p.id, URL: receiver.URL}))
	if err != nil {
		p.t.Fatal(err)
	}
	return l
}

// seen expects that everybody sees the same of a payment in the end: who asks /channel, who is called back, and operators. late says whether
// it has changed after its end.
func (l *listener) seen(state string, late bool) {
	l.t.Helper()
	var channel struct{ TransferState, CompletedTimestamp string }
	l.eventually("/channel shows "+state, func() (string, bool) {
		a := l.Ask(http.MethodGet, "/channel/transfer/"+l.id, "", "Platform-TenantId: "+dev.PayerBank)
		return a.Body, json.Unmarshal([]byte(a.Body), &channel) == nil && channel.TransferState == state && channel.CompletedTimestamp != ""
	})
	of := "?reference=" + l.id + "&tenant=" + dev.PayerBank + "&state=" + state // the payee's side is a payment of its own here
	var shown ops.List[ops.Transfer]
	l.eventually("operators see "+state, func() (string, bool) {
		a := l.Ask(http.MethodGet, "/api/v1/transfers"+of, "")
		shown = ops.List[ops.Transfer]{}
		return a.Body, json.Unmarshal([]byte(a.Body), &shown) == nil && len(shown.Items) == 1 && (shown.Items[0].Late != nil) == late && shown.Items[0].CompletedAt() > 0
	})
	if at := time.UnixMilli(shown.Items[0].CompletedAt()).UTC().Format(time.RFC3339Nano); at != channel.CompletedTimestamp {
		l.t.Errorf("completed at %s for operators, at %s for /channel", at, channel.CompletedTimestamp)
	}
	if row := l.Ask(http.MethodGet, "/api/v1/transfers.csv"+of, "").Body; late && !strings.Contains(row, shown.Items[0].Late.Reason) {
		l.t.Errorf("the download does not say why it changed: %s", row)
	}
	round := l.id
	if late {
		round += "#1"
	}
	l.eventually("the caller was told all", func() (string, bool) {
		v, err := l.client.Lookup(l.t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: callback.API, Key: round})
		return string(v.Variables), err == nil && v.Ended
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, now := range l.heard {
		if now.EventNumber != i+1 || i > 0 && now.TransferState == l.heard[i-1].TransferState {
			l.t.Errorf("called for nothing, or out of order: %+v", l.heard)
		}
	}
	if len(l.heard) == 0 || l.heard[len(l.heard)-1].TransferState != state {
		l.t.Errorf("the caller was told %+v last, and it is %s", l.heard, state)
	}
}

// What comes after a payment's end is seen everywhere.
func TestN3_LateSuccessIsSeen(t *testing.T) { hubtest.Test(t, testN3_LateSuccessIsSeen) }

func testN3_LateSuccessIsSeen(t *testing.T) {
	s := one(t)
	for _, c := range []struct {
		policy contract.LatePolicy
		state  string
	}{{contract.LateBook, "COMMITTED"}, {contract.LateReverse, "ABORTED"}} {
		p := s.pay("PT0.5S", "release", map[string]any{"latePolicy": c.policy}).credited().listened()
		p.ends()
		p.seen("ABORTED", false)
		s.deliver(p.callback("COMMITTED"))
		p.seen(c.state, true)
	}
}

// A success that the flow did not wait for counts also when the flow ends later, and knows nothing of it.
func TestN3_LateSuccessBeforeTheEndIsSeen(t *testing.T) {
	hubtest.Test(t, testN3_LateSuccessBeforeTheEndIsSeen)
}

func testN3_LateSuccessBeforeTheEndIsSeen(t *testing.T) {
	s := one(t)
	for flow, credit := range map[string]contract.Outcome{"ABORTED": contract.Rejected, "COMMITTED": contract.Done} {
		p := s.pay("PT0.1S", "operator", map[string]any{"credit": contract.Result{Outcome: credit}}).credited().listened()
		p.has(`"hold"`)
		success := p.callback("COMMITTED")
		success.Name, success.PatienceSeconds = "not-waited-for", 0
		late := s.becomes(s.deliver(success).Instance, contract.InboxLate)
		s.publish(contract.Inbound{Name: "operator-recovery", Key: p.id, Variables: json.RawMessage(`{"state":"` + flow + `"}`)}, time.Minute)
		p.ends()
		if flow == "ABORTED" {
			if a := s.Ask(http.MethodGet, "/channel/transfer/"+p.id, "", "Platform-TenantId: "+dev.PayerBank); !strings.Contains(a.Body, "a late success arrived and waits") {
				t.Fatalf("the payee is paid, and the payment is %s", a.Body)
			}
			s.decide(late.Key, "compensate", `{"reason":"the switch confirms it"}`)
		}
		p.seen("COMMITTED", flow == "ABORTED")
	}
	s.money("green 979.00 (held 0.00), blue 21.00")
}

// The success is still buffered, with an hour to live, when its payment is aborted.
func TestN3_BufferedSuccessCountsFromTheEnd(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := one(t)
		p := s.pay("PT0.1S", "operator", map[string]any{"credit": contract.Result{Outcome: contract.Rejected}}).credited().listened()
		p.has(`"hold"`)
		success := p.callback("COMMITTED")
		success.Name, success.PatienceSeconds = "not-waited-for", 3600
		message := s.deliver(success).Instance
		s.becomes(message, contract.InboxBuffered)
		s.publish(contract.Inbound{Name: "operator-recovery", Key: p.id, Variables: json.RawMessage(`{"state":"ABORTED"}`)}, time.Minute)
		p.ends()
		if a := s.Ask(http.MethodGet, "/channel/transfer/"+p.id, "", "Platform-TenantId: "+dev.PayerBank); !strings.Contains(a.Body, "IN_DOUBT") {
			t.Fatalf("the payee is paid, and the payment is %s", a.Body)
		}
		s.decide(s.becomes(message, contract.InboxLate).Key, "compensate", `{"reason":"the switch confirms it"}`)
		p.seen("COMMITTED", true)
		s.money(paid)
	})
}
