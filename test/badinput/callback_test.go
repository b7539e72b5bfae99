//go:build slow

package badinput_test

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/signature"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// receiver is a caller of payhub who is called back.
type receiver struct {
	t        *testing.T
	listener net.Listener
	verifier *signature.Verifier

	mu     sync.Mutex
	events []event
	answer func(n int) int // the status of the n-th delivery
}

type event struct {
	EventID, TransactionID, TransferState string
	ErrorInformation                      *struct{ ErrorCode string }

	id, correlation string
}

func newReceiver(t *testing.T) *receiver {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &receiver{t: t, listener: listener, answer: func(int) int { return 200 }}
	server := &http.Server{Handler: http.HandlerFunc(r.take)}
	go server.Serve(listener) // its error is that it was closed
	t.Cleanup(func() { server.Close() })
	return r
}

// take notes a delivery, whose signature must be the hub's.
func (r *receiver) take(w http.ResponseWriter, q *http.Request) {
	body, err := io.ReadAll(q.Body)
	if err != nil {
		return // the hub was killed in the middle of its request
	}
	e := event{id: q.Header.Get("X-Event-ID"), correlation: q.Header.Get("X-CorrelationID")}
	if err := json.Unmarshal(body, &e); err != nil {
		r.t.Errorf("%s: %v", body, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.verifier != nil {
		if err := r.verifier.Verify(signature.Message{Method: q.Method, Path: q.URL.RequestURI(), Header: q.Header, Body: body}, time.Now()); err != nil {
			r.t.Error(err)
		}
	}
	r.events = append(r.events, e)
	w.WriteHeader(r.answer(len(r.events)))
}

func (r *receiver) url() string { return "http://" + r.listener.Addr().String() + "/hook" }

// trust reads the public half of the key that the hub signs with.
func (r *receiver) trust(p *dev.Process) {
	text, err := os.ReadFile(filepath.Join(p.Data, "hub.key"))
	if err != nil {
		r.t.Fatal(err)
	}
	block, _ := pem.Decode(text)
	private, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		r.t.Fatal(err)
	}
	public, err := x509.MarshalPKIXPublicKey(private.(ed25519.PrivateKey).Public())
	if err != nil {
		r.t.Fatal(err)
	}
	verifier, err := signature.NewVerifier(signature.JWS, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}))
	if err != nil {
		r.t.Fatal(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.verifier = verifier
}

// await waits for the n-th delivery.
func (r *receiver) await(p *dev.Process, n int) (e event) {
	r.t.Helper()
	testkit.Succeeds(r.t, fmt.Sprint("delivery ", n), func() error {
		r.mu.Lock()
		defer r.mu.Unlock()
		if len(r.events) < n {
			return fmt.Errorf("payhub's log:\n%.4000s", p.Log())
		}
		e = r.events[n-1]
		return nil
	})
	return e
}

// accepted repeats a request while it is too early for it, or load is shed.
func accepted(t *testing.T, tooEarly int, send func() dev.Answer) {
	t.Helper()
	var a dev.Answer
	testkit.Eventually(t, "the request is accepted", func() bool {
		a = send()
		return a.Status != tooEarly && a.Status != http.StatusTooManyRequests
	})
	if a.Status != http.StatusOK && a.Status != http.StatusAccepted {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
}

// A caller hears of the end, signed; a delivery that fails is repeated with the same event.
func TestACallerIsCalledBack(t *testing.T) {
	t.Parallel()
	p := dev.Start(t, "")
	r := newReceiver(t)
	r.trust(p)
	r.answer = func(n int) int { return map[bool]int{true: 503, false: 204}[n <= 2] }
	id := p.Begin("called-back", good, "X-CallbackURL: "+r.url())
	first, third := r.await(p, 1), r.await(p, 3)
	if first.TransferState != "COMMITTED" || first.TransactionID != id || first.correlation != "called-back" || first.EventID != first.id || third != first {
		t.Errorf("%+v, then %+v", first, third)
	}
	for range 3 { // repeats of the request deliver nothing again
		p.Begin("called-back", good, "X-CallbackURL: "+r.url())
	}
	time.Sleep(2 * time.Second)
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.events) != 3 {
		t.Errorf("%d deliveries", len(r.events))
	}
}

// What is still to be told survives the death of the hub, at whatever point.
func TestCallbacksSurviveTheHub(t *testing.T) {
	t.Parallel()
	p := dev.Start(t, "")
	r := newReceiver(t)
	r.answer = func(int) int { return 503 } // nobody takes anything for now
	ids := map[string]bool{}
	for i := range 20 {
		ids[p.Begin(fmt.Sprint("survives-", i), good, "X-CallbackURL: "+r.url())] = true
	}
	p = p.Again(syscall.SIGKILL)
	r.mu.Lock()
	n := len(r.events)
	r.answer = func(int) int { return 200 }
	r.mu.Unlock()
	for heard := map[string]bool{}; len(heard) < len(ids); {
		n++
		e := r.await(p, n)
		if e.ErrorInformation != nil && e.ErrorInformation.ErrorCode == "IN_DOUBT" {
			continue // the restart took long enough for that to be reported first
		}
		if !ids[e.TransactionID] || e.TransferState != "COMMITTED" {
			t.Fatalf("%+v", e)
		}
		heard[e.TransactionID] = true
	}
}

// A payment in doubt is told as such, once, and again when a person has ended the doubt.
func TestACallerHearsOfDoubt(t *testing.T) {
	t.Parallel()
	p := dev.Start(t, "")
	r := newReceiver(t)
	for _, f := range []string{`{"kind":"answer-lost-after-commit","target":"bluebank/credit","count":1}`, `{"kind":"error-5xx","target":"bluebank/status","share":1}`} {
		if a := p.Ask(http.MethodPost, "/sim/faults", f); a.Status/100 != 2 {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
	}
	id := p.Begin("doubt", good, "X-CallbackURL: "+r.url())
	if e := r.await(p, 1); e.TransferState != "RESERVED" || e.ErrorInformation == nil || e.ErrorInformation.ErrorCode != "IN_DOUBT" {
		t.Errorf("%+v", e)
	}
	decide := `{"operator":{"operation":"credit","decision":"done","reason":"seen in the books","by":"ann"}}`
	accepted(t, http.StatusNotFound, func() dev.Answer { // between two status queries nothing waits for a decision
		return p.Ask(http.MethodPost, "/channel/transaction/"+id+"/resolve", decide, "Content-Type: application/json")
	})
	if e := r.await(p, 2); e.TransferState != "COMMITTED" || e.ErrorInformation != nil {
		t.Errorf("%+v", e)
	}
}

// Who asks for money hears what became of the transfer that the payer's yes led to.
func TestARequestToPayIsCalledBack(t *testing.T) {
	t.Parallel()
	p := dev.Start(t, "")
	r := newReceiver(t)
	const payee = "Platform-TenantId: bluebank"
	a := p.Ask(http.MethodPost, "/channel/transactionRequest", good, payee, "X-CorrelationID: please-pay", "Content-Type: application/json", "X-CallbackURL: "+r.url())
	var created struct{ TransactionID string }
	if a.Status != 200 {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	a.JSON(t, &created)
	accepted(t, http.StatusConflict, func() dev.Answer { // the payer is being looked up
		return p.Ask(http.MethodPost, "/channel/transactionRequest/"+created.TransactionID+"/consent", `{"accept":true}`, "Platform-TenantId: "+dev.PayerBank, "Content-Type: application/json")
	})
	if e := r.await(p, 1); e.TransferState != "COMMITTED" || e.TransactionID != created.TransactionID || e.correlation != "please-pay" {
		t.Errorf("%+v", e)
	}
	// Neither the request nor the call back is a payment of its own.
	testkit.Succeeds(t, "one payment is listed", func() error {
		var list struct{ Items []struct{ State string } }
		if p.Ask(http.MethodGet, "/api/v1/transfers", "").JSON(t, &list); len(list.Items) != 1 || list.Items[0].State != "COMMITTED" {
			return fmt.Errorf("the operations list shows %+v", list.Items)
		}
		return nil
	})
	if got, want := p.Money(), "green 989.50 (held 0.00), blue 10.50"; got != want {
		t.Errorf("money: %s; expected: %s", got, want)
	}
}

// The log holds neither the address nor what is in it.
func TestCallbackAddressesAreNotLogged(t *testing.T) {
	t.Parallel()
	p := dev.Start(t, "")
	p.Begin("secret", good, "X-CallbackURL: http://127.0.0.1:1/27710101999?token=s3cr3t-canary")
	for _, url := range []string{"ftp://127.0.0.1/s3cr3t-canary", "http://u:s3cr3t-canary@127.0.0.1/", "s3cr3t-canary", "http://127.0.0.1/#s3cr3t-canary"} {
		a := p.Ask(http.MethodPost, "/channel/transfer", good, append(headers("refused", ""), "X-CallbackURL: "+url)...)
		expectProblem(t, url, a, 400, "FormatError", "X-CallbackURL")
	}

	if log := testkit.Contains(t, "hub.callback.deliver", p.Log); strings.Contains(log, "s3cr3t-canary") || strings.Contains(log, "27710101999") {
		t.Errorf("the log:\n%s", log)
	}
}
