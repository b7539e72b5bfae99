//go:build integration || slow

package scenarios_test

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

// site is a hub with an engine and ledgers of its own, at an address that stays when it is restarted.
type site struct {
	*dev.Process
	t      *testing.T
	data   string
	args   []string
	key    ed25519.PrivateKey
	door   *httptest.Server // in front of it: what peers and schemes know
	inside atomic.Pointer[url.URL]
	client *sdk.Client
	send   chan struct{} // lets one payment send its transfer
	hold   atomic.Bool   // payments wait for send before they send
	leave  func()        // ends the scheme's worker
}

// newSite makes the door and the key of a site that does not run yet.
func newSite(t *testing.T) *site {
	t.Helper()
	s := &site{t: t, data: t.TempDir(), send: make(chan struct{}, 1000)}
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	s.key = key
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(s.data, "hub.key"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
	s.door = hubtest.NewServer(t, &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			if to := s.inside.Load(); to != nil {
				r.SetURL(to)
			}
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	})
	return s
}

// peer is how another site's configuration names this one.
func (s *site) peer(name string) string {
	return fmt.Sprintf("{name: %s, url: %q, publicKey: %q}", name, s.door.URL, s.publicKey())
}

// publicKey is what others verify this site by, as it stands in a configuration.
func (s *site) publicKey() string {
	return base64.StdEncoding.EncodeToString(s.key.Public().(ed25519.PublicKey))
}

// sent is what a payment knows once its scheme has the transfer: from then on it waits for the answer.
type sent struct {
	Sent bool `json:"sent"`
}

// run starts the site and a scheme's worker on it.
func (s *site) run(args ...string) *site {
	s.t.Helper()
	s.args = args
	if s.leave != nil {
		s.leave()
	}
	s.Process = dev.StartWithoutLegs(s.t, s.data, args...)
	s.inside.Store(&url.URL{Scheme: "http", Host: s.Addresses.HTTP})
	client, err := hubtest.Dial(s.Addresses.GRPC)
	if err != nil {
		s.t.Fatal(err)
	}
	s.client = client
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan struct{})
	worker := client.NewWorker([]sdk.Handler{sdk.Handle("test.send", func(ctx context.Context, _ sdk.Job[struct{}]) sdk.Outcome[sent] {
		if s.hold.Load() {
			select {
			case <-s.send:
			case <-ctx.Done():
				return sdk.Retryable[sent](ctx.Err(), 0)
			}
		}
		return sdk.Done(sent{true})
	}, sdk.MaxJobs(64))}, sdk.Logger(slog.New(slog.DiscardHandler)))
	go func() {
		defer close(ended)
		_ = worker.Run(ctx)
	}()
	s.leave = sync.OnceFunc(func() {
		stop()
		<-ended
		client.Close()
	})
	s.t.Cleanup(s.leave)
	var resources []sdk.Resource
	for _, name := range []string{"test-transfer.bpmn", "test-credit.bpmn", "test-quote.bpmn", "test-twice.bpmn"} {
		content, err := os.ReadFile(filepath.Join("testdata", name))
		if err != nil {
			s.t.Fatal(err)
		}
		resources = append(resources, sdk.Resource{Name: name, Content: content})
	}
	if _, err := client.Deploy(s.t.Context(), resources...); err != nil {
		s.t.Fatal(err)
	}
	return s
}

// one is a single site that runs.
func one(t *testing.T, args ...string) *site {
	t.Helper()
	return newSite(t).run(args...)
}

// two are sites that know each other.
func two(t *testing.T) (blue, green *site) {
	t.Helper()
	blue, green = newSite(t), newSite(t)
	blue.run("--hub.peers", "["+green.peer("green")+"]")
	green.run("--hub.peers", "["+blue.peer("blue")+"]")
	return blue, green
}

// payment is a transfer of 10.50 over the scheme that the test plays.
type payment struct {
	*site
	id  string
	key int64
}

// pay starts a payment; it waits for the scheme's answer for timeout (ISO 8601), and then goes on as onTimeout says: release,
// operator or again.
func (s *site) pay(timeout, onTimeout string, more ...map[string]any) *payment {
	s.t.Helper()
	return s.start("test-transfer", timeout, onTimeout, more...)
}

// start is pay with another process.
func (s *site) start(process, timeout, onTimeout string, more ...map[string]any) *payment {
	s.t.Helper()
	p := &payment{site: s, id: uuid.NewString()}
	variables := map[string]any{
		"transactionId": p.id, "tenantId": dev.PayerBank, "payeeTenantId": dev.PayeeBank, "timeout": timeout, "onTimeout": onTimeout, "state": "",
		"amount": contract.Amount{Value: "10.50", Currency: "USD"}, "payerLookup": map[string]string{"account": "green-1"},
	}
	for _, m := range more {
		for name, value := range m {
			variables[name] = value
		}
	}
	i, _, err := s.client.CreateOnce(s.t.Context(), sdk.Once{
		OnceKey: p.once(), BodyHash: []byte{1}, ProcessID: process, Variables: variables,
	})
	if err != nil {
		s.t.Fatal(err)
	}
	p.key = i.Key
	return p
}

func (p *payment) once() sdk.OnceKey {
	return sdk.OnceKey{Tenant: dev.PayerBank, API: "test", Key: p.id}
}

// credited has the scheme do its part: the payee gets the money, at the payment's own site.
func (p *payment) credited() *payment {
	p.t.Helper()
	_, _, err := p.client.CreateOnce(p.t.Context(), sdk.Once{
		OnceKey: sdk.OnceKey{Tenant: dev.PayeeBank, API: "test.credit", Key: p.id}, BodyHash: []byte{1}, ProcessID: "test-credit",
		Variables: map[string]any{"transactionId": p.id, "amount": contract.Amount{Value: "10.50", Currency: "USD"}},
	})
	if err != nil {
		p.t.Fatal(err)
	}
	p.eventually("the payee is credited", func() (string, bool) {
		text := p.Ask(http.MethodGet, "/sim/ledgers/bluebank/accounts/blue-1/statement?limit=1000", "").Body
		return text, strings.Contains(text, p.id)
	})
	return p
}

// callback is the scheme's answer to a payment's transfer.
func (p *payment) callback(state string) contract.Inbound {
	return contract.Inbound{
		Tenant: dev.PayerBank, Channel: contract.ChannelMojaloop, Source: "switch", Name: "transfer-answer", Key: p.id,
		ID:        "PUT transfers " + p.id + " " + state,
		Variables: json.RawMessage(`{"state":"` + state + `"}`),
		Raw:       contract.RawMessage{Method: "PUT", Path: "/transfers/" + p.id, Body: `{"transferState":"` + state + `"}`},
		Facts:     contract.Facts{Amount: contract.Amount{Value: "10.50", Currency: "USD"}, Payer: dev.Payer, Payee: dev.Payee, State: state},
		Aliases:   []contract.Alias{{API: "test", Key: p.id}}, PatienceSeconds: 2,
	}
}

// received is what a site answers to a message from outside.
type received struct {
	Key       string
	Instance  int64 `json:",string"`
	Duplicate bool
	Status    contract.InboundStatus
}

// deliver sends a message to a site as its scheme would, which must take it.
func (s *site) deliver(m contract.Inbound) received {
	s.t.Helper()
	a := s.hand(m, "")
	if a.Status != http.StatusAccepted {
		s.t.Fatalf("the message is refused: %d %s", a.Status, a.Body)
	}
	var r received
	a.JSON(s.t, &r)
	return r
}

func (s *site) hand(m contract.Inbound, query string) dev.Answer {
	s.t.Helper()
	body, err := json.Marshal(m)
	if err != nil {
		s.t.Fatal(err)
	}
	return s.Ask(http.MethodPost, "/inbox/v1/messages"+query, string(body))
}

// status reads what a site knows of a message.
func (s *site) status(instance int64) contract.InboundStatus {
	s.t.Helper()
	v, err := s.client.LookupInstance(s.t.Context(), instance)
	if err != nil {
		s.t.Fatal(err)
	}
	var now struct {
		Inbound  contract.InboundStatus
		Receiver int64 `json:"processInstanceKey"` // of a receipt
	}
	if err := json.Unmarshal(v.Variables, &now); err != nil {
		s.t.Fatal(err)
	}
	now.Inbound.Instance = cmp.Or(now.Inbound.Instance, now.Receiver)
	return now.Inbound
}

// becomes waits until a message has an outcome, and has stopped there.
func (s *site) becomes(instance int64, want contract.InboxOutcome) contract.InboundStatus {
	s.t.Helper()
	var got contract.InboundStatus
	s.eventually("the message is "+string(want), func() (string, bool) {
		got = s.status(instance)
		return fmt.Sprintf("%+v", got), got.Outcome == want && (got.Next == contract.InboxEnd || got.Next == contract.InboxDesk || want == contract.InboxBuffered && got.Next == contract.InboxWait)
	})
	return got
}

// asksFor has grace decide about a message, and gives how the action stands then.
func (s *site) asksFor(key, action, body string) contract.ActionState {
	s.t.Helper()
	a := s.Ask(http.MethodPost, "/api/v1/inbox/"+key+"/"+action, body, "Content-Type: application/json", "X-Operator: grace")
	if a.Status != http.StatusOK {
		s.t.Fatalf("%s: %d %s", action, a.Status, a.Body)
	}
	var got struct{ State contract.ActionState }
	a.JSON(s.t, &got)
	return got.State
}

// decide has a person decide about a message, and gives what is known of the message then.
func (s *site) decide(key, action, body string) contract.InboundStatus {
	s.t.Helper()
	state := s.asksFor(key, action, body)
	v, err := s.client.Lookup(s.t.Context(), sdk.OnceKey{Tenant: dev.PayerBank, API: "inbox", Key: key})
	if err != nil {
		s.t.Fatal(err)
	}
	got := s.status(v.Key)
	if (state == contract.ActionStateDone) != (got.Next == contract.InboxEnd) {
		s.t.Errorf("%s is %s, and the message %+v", action, state, got)
	}
	return got
}

// ends waits until a payment's instance has ended.
func (p *payment) ends() sdk.InstanceView {
	p.t.Helper()
	var v sdk.InstanceView
	p.eventually("the payment ends", func() (string, bool) {
		var err error
		if v, err = p.client.Lookup(p.t.Context(), p.once()); err != nil {
			return err.Error(), false
		}
		return string(v.Variables), v.Ended
	})
	return v
}

// waits waits until a payment has a variable with this text in it.
func (p *payment) has(text string) {
	p.t.Helper()
	p.eventually("the payment has "+text, func() (string, bool) {
		v, err := p.client.Lookup(p.t.Context(), p.once())
		if err != nil {
			return err.Error(), false
		}
		return string(v.Variables), strings.Contains(string(v.Variables), text)
	})
}

// eventually waits for a condition, and shows the log if it never holds.
func (s *site) eventually(what string, holds func() (string, bool)) {
	s.t.Helper()
	testkit.Succeeds(s.t, what, func() error {
		seen, ok := holds()
		if ok {
			return nil
		}
		return fmt.Errorf("last seen: %s\nthe log ends:\n%s", seen, s.Log()[max(0, len(s.Log())-3000):])
	})
}

// Where the money is after one payment, as dev.Process.Money says it.
const (
	untouched = "green 1000.00 (held 0.00), blue 0.00"
	paid      = "green 989.50 (held 0.00), blue 10.50"
	stuck     = "green 1000.00 (held 10.50), blue 10.50" // the payee has it, and the payer's still waits
	given     = "green 1000.00 (held 0.00), blue 10.50"  // the payee has it, and the payer has it too
)

// money checks both ledgers of a site.
func (s *site) money(want string) {
	s.t.Helper()
	s.eventually(want, func() (string, bool) { got := s.Money(); return got, got == want })
	s.CheckBooks()
}

// publish is what hubs do without an inbox: a message that waits for 30 s, or less, and nobody knows what became of it.
func (s *site) publish(m contract.Inbound, ttl time.Duration) {
	s.t.Helper()
	if err := s.client.Publish(s.t.Context(), sdk.Message{Name: m.Name, CorrelationKey: m.Key, TimeToLive: ttl, Variables: m.Variables}); err != nil {
		s.t.Fatal(err)
	}
}
