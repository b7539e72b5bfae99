//go:build slow

package phee_test

import (
	"context"
	"encoding/json"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee"
	pheempesa "github.com/payhub/payhub/internal/phee/mpesa"
	"github.com/payhub/payhub/internal/sim/mpesasim"
)

// till is a stage with M-PESA and one customer, and a flow of the shape of the original's collections (which are archived and
// unpublished): push, wait with a timer, ask, settle.
type till struct {
	*stage
	mpesa *mpesasim.Provider
	taker atomic.Pointer[pheempesa.Connector] // takes the callbacks
	parts phee.Parts
}

const customer = "254708374149"

func newTill(t *testing.T) *till {
	t.Helper()
	m := &till{mpesa: mpesasim.New()}
	m.mpesa.Open(customer, 100)
	m.stage = newStage(t, func(s *stage, p *phee.Parts) {
		content, err := os.ReadFile(filepath.Join("testdata", "mpesa-collection.bpmn"))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.client.Deploy(t.Context(), sdk.Resource{Name: "mpesa-collection.bpmn", Content: content}); err != nil {
			t.Fatal(err)
		}
		api := httptest.NewServer(m.mpesa)
		callbacks := httptest.NewUnstartedServer(nil)
		callbacks.Start()
		client, err := mpesa.New(mpesa.Config{
			BaseURL: api.URL, CallbackURL: callbacks.URL + "/cb", Tenant: green, Shortcode: "174379", Passkey: "p", ConsumerKey: "k",
			ConsumerSecret: "s", HTTP: api.Client(),
		})
		if err != nil {
			t.Fatal(err)
		}
		p.MPESA = func(tenant string) (pheempesa.Provider, bool) { return client, tenant == green }
		m.parts = *p
		m.restart()
		callbacks.Config.Handler = mpesa.Callbacks("/cb", func(ctx context.Context, n mpesa.Notification) error { return m.taker.Load().Take(ctx, n) })
		s.t.Cleanup(func() {
			m.mpesa.Close()
			api.Close()
			callbacks.Close()
		})
	})
	return m
}

// restart has callbacks taken by a connector that has done nothing before.
func (m *till) restart() {
	c := m.parts.Collector()
	m.taker.Store(&c)
}

// collect starts a collection of 10 shillings into an account that the ledger keeps in dollars: settling is refused there, and seen.
func (m *till) collect() *payment {
	m.t.Helper()
	text, err := json.Marshal(map[string]any{
		"payer":  map[string]any{"partyIdInfo": map[string]any{"partyIdType": "MSISDN", "partyIdentifier": customer}},
		"payee":  map[string]any{"partyIdInfo": map[string]any{"partyIdType": "MSISDN", "partyIdentifier": payerPhone}},
		"amount": map[string]any{"amount": "10", "currency": "KES"},
	})
	if err != nil {
		m.t.Fatal(err)
	}
	return m.pay("mpesa_collection", map[string]any{"channelRequest": string(text), "timer": "PT30S"})
}

// step is the outcome of one of the payment's steps.
func (p *payment) step(name string) contract.Outcome {
	p.t.Helper()
	var steps map[string]json.RawMessage
	var result contract.Result
	if err := json.Unmarshal(p.view().Variables, &steps); err != nil {
		p.t.Fatal(err)
	}
	if len(steps[name]) > 0 {
		if err := json.Unmarshal(steps[name], &result); err != nil {
			p.t.Fatal(err)
		}
	}
	return result.Outcome
}

// N7: between the push and its callback the connector is another one. The engine knows whose push it is.
func TestMPESACallbackAfterARestartOfTheConnector(t *testing.T) {
	m := newTill(t)
	m.mpesa.Script(mpesasim.Pending)
	p := m.collect()
	p.at("wait", 1)
	if v, err := m.client.Lookup(t.Context(), sdk.OnceKey{Tenant: green, API: pheempesa.APICheckout, Key: "ws_CO_1"}); err != nil || v.Key != p.key {
		t.Fatalf("the push leads to %d, %v, want %d", v.Key, err, p.key)
	}
	m.restart()
	m.mpesa.Settle()
	p.at("settle", 1)
	if p.step(contract.VarHold) != contract.Done || p.step(contract.VarBook) != contract.Done || m.mpesa.Takings() != 10 {
		t.Errorf("%s", p.view().Variables)
	}
	p.ends("settled", contract.InDoubt, untouched) // the customer has paid, and the ledger takes no shillings: nobody calls that aborted
}

// The answer to the push got lost: its callback alone tells, and the customer is not asked again.
func TestMPESAAnswerLost(t *testing.T) {
	m := newTill(t)
	m.mpesa.Script(mpesasim.AnswerLost)
	p := m.collect()
	p.at("settle", 1)
	if m.mpesa.Pushes() != 1 || m.mpesa.Takings() != 10 {
		t.Errorf("%d pushes, paid %d", m.mpesa.Pushes(), m.mpesa.Takings())
	}
}

// No callback, or one about another push: the flow's timer has M-PESA asked.
func TestMPESAIsAskedWhenNoCallbackComes(t *testing.T) {
	for _, fault := range []mpesasim.Fault{mpesasim.Lost, mpesasim.Late, mpesasim.Wrong} {
		t.Run(string(fault), func(t *testing.T) {
			m := newTill(t)
			m.mpesa.Script(fault)
			p := m.collect()
			p.at("wait", 1)
			m.advance(31 * time.Second)
			p.at("settle", 1)
			m.mpesa.Settle() // a callback that comes after all changes nothing
			if p.step(contract.VarBook) != contract.Done {
				t.Errorf("%s", p.view().Variables)
			}
		})
	}
}

// Who cancels has not paid, whatever the callback says.
func TestMPESACancelled(t *testing.T) {
	for _, fault := range []mpesasim.Fault{mpesasim.Cancelled, mpesasim.Contradicts} {
		t.Run(string(fault), func(t *testing.T) {
			m := newTill(t)
			m.mpesa.Script(fault)
			p := m.collect()
			p.ends("refused", contract.Aborted, untouched)
			if m.mpesa.Takings() != 0 {
				t.Errorf("paid %d", m.mpesa.Takings())
			}
		})
	}
}
