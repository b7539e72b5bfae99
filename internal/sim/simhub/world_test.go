//go:build integration || slow

package simhub

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
)

// clock is a clock that is moved by hand.
type clock struct {
	mu sync.Mutex
	t  time.Time
}

func (c *clock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.t
}

func (c *clock) set(t time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.t = t
}

var start = time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)

// world is a scheme with two simulated DFSPs, greenpeer and bluepeer, on a clock that jumps from one thing that is due to the next.
type world struct {
	*Hub
	t     testing.TB
	clock *clock
}

func usd(minor int64) money.Amount { return money.Amount{Minor: minor, Currency: "USD"} }

func newWorld(t testing.TB, o Options, peers ...PeerOptions) *world {
	t.Helper()
	w := &world{t: t, clock: &clock{t: start}}
	o.Now = w.clock.now
	if o.Key == nil && !o.Unsigned {
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // quicker to make and to use than RSA
		if err != nil {
			t.Fatal(err)
		}
		o.Key = key
	}
	hub, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	w.Hub = hub
	if len(peers) == 0 {
		peers = []PeerOptions{green(), blue()}
	}
	for _, p := range peers {
		if _, err := hub.AddPeer(p); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

func green() PeerOptions {
	return PeerOptions{FSPID: "greenpeer", Think: "10ms", Accounts: []PeerAccount{
		{PartyIDType: "MSISDN", PartyIdentifier: "27710101999", Name: "Ann Green", Balance: usd(100000)},
	}}
}

func blue() PeerOptions {
	return PeerOptions{FSPID: "bluepeer", Think: "20ms", Accounts: []PeerAccount{
		{PartyIDType: "MSISDN", PartyIdentifier: "27713803912", Name: "Bob Blue", Balance: usd(0)},
		{PartyIDType: "BUSINESS", PartyIdentifier: "shop", PartySubIDOrType: "till 1", Balance: usd(0)},
	}}
}

func party(idType, id, subID string) fspiop.PartyIDInfo {
	return fspiop.PartyIDInfo{PartyIDType: idType, PartyIdentifier: id, PartySubIDOrType: subID}
}

func (w *world) pay(amount string) string {
	w.t.Helper()
	payment, err := w.Pay("greenpeer", PaymentOrder{
		Payer: party("MSISDN", "27710101999", ""), Payee: party("MSISDN", "27713803912", ""), Amount: fspiop.Money{Currency: "USD", Amount: amount},
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return payment.TransferID
}

// settle lets everything happen that is going to, however long it takes on the clock.
func (w *world) settle() {
	w.t.Helper()
	for range 100000 {
		next, more := w.Step(context.Background())
		if !more {
			return
		}
		if next.After(w.clock.now()) {
			w.clock.set(next)
		}
	}
	w.t.Fatal("the scheme does not come to rest")
}

// until lets everything happen that is due before then.
func (w *world) until(d time.Duration) {
	for {
		next, more := w.Step(context.Background())
		if !more || next.After(start.Add(d)) {
			w.clock.set(start.Add(d))
			return
		}
		if next.After(w.clock.now()) {
			w.clock.set(next)
		}
	}
}

func (w *world) payment(id string) Payment {
	p, _ := w.Payment("greenpeer", id)
	return p
}

func (w *world) balance(fspID, id string) PeerAccount {
	accounts, _ := w.Accounts(fspID)
	i := slices.IndexFunc(accounts, func(a PeerAccount) bool { return a.PartyIdentifier == id })
	return accounts[i]
}

// wantBooks holds positions and accounts against what should be in them, in minor units.
func (w *world) wantBooks(payerBalance, payerHeld, payee, net int64) {
	w.t.Helper()
	a, b := w.balance("greenpeer", "27710101999"), w.balance("bluepeer", "27713803912")
	if a.Balance != usd(payerBalance) || a.Held != usd(payerHeld) || b.Balance != usd(payee) {
		w.t.Errorf("payer %s and %s held, payee %s; want %d, %d, %d", a.Balance, a.Held, b.Balance, payerBalance, payerHeld, payee)
	}
	for _, p := range w.Positions() {
		want := usd(-net)
		if p.FSPID == "bluepeer" {
			want = usd(net)
		}
		if p.Net != want || p.Reserved.Minor != 0 {
			w.t.Errorf("position %+v, want net %s and nothing reserved", p, want)
		}
	}
}

// saw tells how often an event with these words is in the trace.
func (w *world) saw(words ...string) (n int) {
	for _, e := range w.Trace().Events(0) {
		line := e.String()
		if !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(line, word) }) {
			n++
		}
	}
	return n
}

func (w *world) dump() string {
	var lines []string
	for _, e := range w.Trace().Events(0) {
		lines = append(lines, e.String())
	}
	return strings.Join(lines, "\n")
}

// by is a message of a DFSP, signed as it should be.
func (w *world) by(fspID, method, path, to string, body any) Message {
	return compose(w.clock.now(), method, path, fspiop.V1_1, fspID, to, body, w.options.Key)
}

// outsider is a participant that is reached by HTTP and does nothing but remember.
type outsider struct {
	mu   sync.Mutex
	got  []Message
	fail int // status to answer with; 0 is 202
}

func (o *outsider) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	o.mu.Lock()
	defer o.mu.Unlock()
	body := make([]byte, r.ContentLength)
	_, _ = r.Body.Read(body)
	o.got = append(o.got, Message{Method: r.Method, Path: fspiop.ResourceURI(r.URL.EscapedPath()), Header: r.Header.Clone(), Body: body})
	if o.fail != 0 {
		rw.WriteHeader(o.fail)
		return
	}
	rw.WriteHeader(http.StatusAccepted)
}

func (o *outsider) messages() []Message {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.got)
}
