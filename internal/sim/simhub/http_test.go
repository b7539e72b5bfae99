//go:build integration || slow

package simhub

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/adapters/mojaloop/jws"
)

// live is a scheme that runs on the wall clock, with two DFSPs outside: alpha and beta.
type live struct {
	t           testing.TB
	hub         *Hub
	url         string
	alpha, beta *outsider
	keys        map[string]crypto.Signer
}

func newLive(t testing.TB) *live {
	t.Helper()
	baseline := goleak.IgnoreCurrent()
	key := newKey(t)
	transport := &http.Transport{}
	hub, err := New(Options{Key: key, Client: &http.Client{Transport: transport, Timeout: time.Minute}})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(hub.Handler())
	l := &live{t: t, hub: hub, url: server.URL, alpha: &outsider{}, beta: &outsider{}, keys: map[string]crypto.Signer{}}
	var outside []*httptest.Server
	for name, o := range map[string]*outsider{"alpha": l.alpha, "beta": l.beta} {
		s := httptest.NewServer(o)
		outside = append(outside, s)
		l.keys[name] = newKey(t)
		public, err := jws.MarshalPublicKey(l.keys[name].Public())
		if err != nil {
			t.Fatal(err)
		}
		l.call("POST", "/participants", Participant{FSPID: name, URL: s.URL + "/fspiop/" + name + "/", PublicKey: string(public)}, http.StatusCreated, nil)
	}
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		hub.Run(ctx)
	}()
	t.Cleanup(func() {
		stop()
		<-done
		server.Close()
		for _, s := range outside {
			s.Close()
		}
		transport.CloseIdleConnections()
		http.DefaultClient.CloseIdleConnections()
		goleak.VerifyNone(t, baseline)
	})
	return l
}

func newKey(t testing.TB) *ecdsa.PrivateKey {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// call asks something under /sim/mojaloop.
func (l *live) call(method, path string, body any, status int, into any) {
	l.t.Helper()
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body)
	}
	request, err := http.NewRequest(method, l.url+"/sim/mojaloop"+path, bytes.NewReader(text))
	if err != nil {
		l.t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		l.t.Fatal(err)
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body)
	if response.StatusCode != status {
		l.t.Fatalf("%s %s: %d %s, want %d", method, path, response.StatusCode, answer, status)
	}
	if into != nil {
		if err := json.Unmarshal(answer, into); err != nil {
			l.t.Fatalf("%s %s: %s: %v", method, path, answer, err)
		}
	}
}

// say sends a message of a DFSP to the switch.
func (l *live) say(from, method, path, to string, body any) (int, string, error) {
	m := compose(time.Now(), method, path, fspiop.V1_1, from, to, body, l.keys[from])
	request, err := http.NewRequest(method, l.url+"/switch"+path, bytes.NewReader(m.Body))
	if err != nil {
		l.t.Fatal(err)
	}
	request.Header = m.Header
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(answer), nil
}

// await waits until an outsider has got so many messages.
func (l *live) await(o *outsider, n int) []Message {
	l.t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		if got := o.messages(); len(got) >= n {
			return got
		}
	}
	l.t.Fatalf("only %d messages of %d came", len(o.messages()), n)
	return nil
}

func TestParticipantsOutsideTalkOverHTTP(t *testing.T) {
	l := newLive(t)
	l.call("POST", "/parties", Party{PartyIDType: "MSISDN", PartyIdentifier: "+2771", FSPID: "beta"}, http.StatusCreated, nil)
	if status, body, err := l.say("alpha", http.MethodGet, "/parties/MSISDN/%2B2771", "", nil); err != nil || status != http.StatusAccepted {
		t.Fatal(status, body, err)
	}
	asked := l.await(l.beta, 1)[0]
	if asked.Method != "GET" || asked.Path != "/parties/MSISDN/%2B2771" || asked.Header.Get(fspiop.HeaderDestination) != "beta" || asked.Header.Get(fspiop.HeaderSource) != "alpha" {
		t.Errorf("%+v", asked)
	}
	answer := fspiop.PartiesPut{Party: fspiop.Party{PartyIDInfo: party("MSISDN", "+2771", "")}}
	if status, body, err := l.say("beta", http.MethodPut, "/parties/MSISDN/%2B2771", "alpha", answer); err != nil || status != http.StatusOK {
		t.Fatal(status, body, err)
	}
	told := l.await(l.alpha, 1)[0]
	if err := jws.Verify(l.hub.Keys(), http.MethodPut, told.Path, told.Header, told.Body); err != nil {
		t.Errorf("the sender's signature does not hold behind the switch: %v", err)
	}
	if status, body, err := l.say("alpha", http.MethodGet, "/parties/MSISDN/1", "", nil); err != nil || status != http.StatusAccepted {
		t.Fatal(status, body, err)
	}
	refused := l.await(l.alpha, 2)[1]
	if problem, _ := fspiop.DecodeError(fspiop.V1_1, refused.Body); refused.Path != "/parties/MSISDN/1/error" || problem.ErrorInformation.ErrorCode != fspiop.CodePartyNotFound {
		t.Errorf("%s %s", refused.Path, refused.Body)
	}
	if err := jws.Verify(l.hub.Keys(), http.MethodPut, refused.Path, refused.Header, refused.Body); err != nil {
		t.Errorf("the hub's own signature: %v", err)
	}
	status, body, _ := l.say("alpha", http.MethodDelete, "/quotes/1", "beta", nil)
	if status != http.StatusMethodNotAllowed || !strings.Contains(body, `"3000"`) {
		t.Error(status, body)
	}
}

func TestADestinationThatFailsIsToldToTheSender(t *testing.T) {
	l := newLive(t)
	l.beta.fail = http.StatusInternalServerError
	if status, body, err := l.say("alpha", http.MethodGet, "/parties/MSISDN/1", "beta", nil); err != nil || status != http.StatusAccepted {
		t.Fatal(status, body, err)
	}
	got := l.await(l.alpha, 1)[0]
	if problem, _ := fspiop.DecodeError(fspiop.V1_1, got.Body); got.Path != "/parties/MSISDN/1/error" || problem.ErrorInformation.ErrorCode != fspiop.CodeDestinationCommunication {
		t.Errorf("%s %s", got.Path, got.Body)
	}
}

func TestFaultsOfTheConnection(t *testing.T) {
	l := newLive(t)
	say := func() (int, error) {
		status, _, err := l.say("alpha", http.MethodGet, "/parties/MSISDN/1", "beta", nil)
		return status, err
	}
	l.call("PUT", "/faults", []Fault{{Kind: Unavailable, From: "alpha", Count: 1}, {Kind: Unanswered, From: "alpha", Count: 1}, {Kind: Slow, From: "alpha", Count: 1, Delay: "150ms"}}, http.StatusOK, nil)
	if status, err := say(); err != nil || status != http.StatusServiceUnavailable {
		t.Error("unavailable:", status, err)
	}
	// net/http itself repeats a GET whose connection was closed without a word, so the next two faults may meet one request.
	began := time.Now()
	for l.hub.Faults().List()[2].Hit == 0 {
		_, _ = say() // the closed connection is what the fault is
	}
	if time.Since(began) < 150*time.Millisecond {
		t.Error("nothing was slow")
	}
	l.await(l.beta, 2)
	var faults []Fault
	l.call("GET", "/faults", nil, http.StatusOK, &faults)
	for _, f := range faults {
		if f.Hit != 1 {
			t.Errorf("%+v", f)
		}
	}
	l.call("DELETE", "/faults/"+faults[0].ID, nil, http.StatusOK, &faults)
	l.call("DELETE", "/faults/none", nil, http.StatusNotFound, nil)
	l.call("POST", "/faults", map[string]any{"kind": "lost"}, http.StatusBadRequest, nil)
	l.call("POST", "/faults", map[string]any{"kind": "lost", "count": 1, "often": true}, http.StatusBadRequest, nil)
	l.call("POST", "/faults", Fault{Kind: Lost, Count: 1}, http.StatusCreated, nil)
	if len(l.hub.Faults().List()) != 3 {
		t.Error(l.hub.Faults().List())
	}
}

func TestTheSchemeIsReadAndDrivenOverHTTP(t *testing.T) {
	l := newLive(t)
	quick := blue()
	quick.Think, quick.Reserve = "1ms", true
	l.call("POST", "/peers", green(), http.StatusCreated, nil)
	l.call("POST", "/peers", quick, http.StatusCreated, nil)
	l.call("POST", "/peers", quick, http.StatusBadRequest, nil)
	order := PaymentOrder{Payer: party("MSISDN", "27710101999", ""), Payee: party("MSISDN", "27713803912", ""), Amount: fspiop.Money{Currency: "USD", Amount: "10.5"}}
	var p Payment
	l.call("POST", "/peers/greenpeer/payments", order, http.StatusAccepted, &p)
	for deadline := time.Now().Add(time.Minute); p.State != PaymentCommitted; time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%+v", p)
		}
		l.call("GET", "/peers/greenpeer/payments/"+p.TransferID, nil, http.StatusOK, &p)
	}
	var positions []Position
	l.call("GET", "/positions", nil, http.StatusOK, &positions)
	if len(positions) != 2 || positions[0].Net != usd(1050) || positions[1].Net != usd(-1050) {
		t.Errorf("%+v", positions)
	}
	l.call("PUT", "/positions/greenpeer", map[string]any{"netDebitCap": usd(5000)}, http.StatusOK, nil)
	l.call("PUT", "/positions/nobody", map[string]any{"netDebitCap": usd(5000)}, http.StatusNotFound, nil)
	l.call("PUT", "/positions/greenpeer", map[string]any{"netDebitCap": usd(-1)}, http.StatusBadRequest, nil)
	var transfers []Transfer
	l.call("GET", "/transfers", nil, http.StatusOK, &transfers)
	l.call("GET", "/transfers/"+p.TransferID, nil, http.StatusOK, nil)
	var payments []Payment
	l.call("GET", "/peers/greenpeer/payments", nil, http.StatusOK, &payments)
	var accounts []PeerAccount
	l.call("GET", "/peers/bluepeer/accounts", nil, http.StatusOK, &accounts)
	var participants []Participant
	l.call("GET", "/participants", nil, http.StatusOK, &participants)
	var parties []Party
	l.call("GET", "/parties", nil, http.StatusOK, &parties)
	var events []Event
	l.call("GET", "/trace?after=3", nil, http.StatusOK, &events)
	if len(transfers) != 1 || len(payments) != 1 || len(accounts) != 2 || len(participants) != 5 || len(parties) != 3 || events[0].N != 4 {
		t.Error(transfers, payments, accounts, participants, parties, events)
	}
	for _, participant := range participants {
		if !strings.Contains(participant.PublicKey, "BEGIN PUBLIC KEY") {
			t.Errorf("no key of %s", participant.FSPID)
		}
	}
	var scheme map[string]any
	l.call("GET", "", nil, http.StatusOK, &scheme)
	if scheme["hub"] != "switch" {
		t.Error(scheme)
	}
	var r Request
	l.call("POST", "/peers/bluepeer/requests", RequestOrder{Payee: order.Payee, Payer: order.Payer, Amount: order.Amount}, http.StatusAccepted, &r)
	l.call("GET", "/peers/bluepeer/requests/"+r.ID, nil, http.StatusOK, nil)
	for path, status := range map[string]int{
		"/peers/nobody/accounts": 404, "/peers/nobody/payments": 404, "/peers/nobody/payments/1": 404, "/peers/bluepeer/requests/1": 404,
		"/transfers/1": 404, "/trace?after=x": 400, "/nothing": 404,
	} {
		l.call("GET", path, nil, status, nil)
	}
	for path, body := range map[string]any{
		"/peers/nobody/payments": order, "/peers/greenpeer/payments": PaymentOrder{}, "/peers/nobody/requests": RequestOrder{},
		"/participants": Participant{FSPID: "x", URL: "nowhere"}, "/parties": Party{PartyIDType: "MSISDN", PartyIdentifier: "1", FSPID: "nobody"},
		"/peers": PeerOptions{FSPID: "switch"},
	} {
		l.call("POST", path, body, http.StatusBadRequest, nil)
	}
}
