package badday

import (
	"context"
	_ "embed"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
	"github.com/payhub/payhub/internal/sim/mtnsim"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// The tenants. A tenant's name also stands for its account system as a place.
const (
	Amber  = "amber"  // has the built-in ledger, M-PESA, MTN, a fee and screening
	Cobalt = "cobalt" // has Fineract and the HTTP bank
	Jade   = "jade"   // has the built-in ledger and Mojaloop
)

// The rails.
const (
	mpesa    = "mpesa"
	mtn      = "mtn"
	bank     = "bank"
	mojaloop = "mojaloop"
)

const (
	peerDFSP  = "pinkbank"
	peerPhone = "254788880000"
	// ample is a balance, in shillings, that no day uses up.
	ample = 100_000_000_000
)

// Tariff has the decisions that Amber's hooks name.
//
//go:embed tariff.dmn
var Tariff []byte

// World is everything around the hub.
type World struct {
	t      *testing.T
	faults *sim.Faults
	log    *requestLog
	urls   map[string]string
	proxy  *proxy

	mpesa  *darajasim.Simulator
	mtn    *mtnsim.Simulator
	scheme *simhub.Hub
	// The first of each is the real one. A further one is a server that staff have configured by mistake.
	banks []*httpBank
	cores []*fineractdouble.Server
}

// NewWorld starts the simulators, which run until the test ends.
func NewWorld(t *testing.T) *World {
	w := &World{t: t, log: &requestLog{}, urls: map[string]string{}, mpesa: darajasim.New(ample), mtn: mtnsim.New(kes(ample))}
	w.faults = sim.NewFaults(nil, nil, darajasim.System(), mtnsim.System(), byMethod(bank), byMethod(Cobalt), byMethod(mojaloop))
	w.proxy = newProxy(t)
	w.mpesa.CallBackThrough(w.serve(darajasim.System(), w.mpesa))
	w.mtn.CallBackThrough(w.serve(mtnsim.System(), w.mtn))
	t.Cleanup(w.mpesa.Close)
	t.Cleanup(w.mtn.Close)
	w.startBank()
	w.startCore()
	w.startScheme()
	return w
}

// KeepOneToken makes each new token of M-PESA end the previous one. Call it before the hub starts.
func (w *World) KeepOneToken() { w.mpesa.SingleToken = true }

// byMethod describes a system whose GETs are queries, and whose other requests are writes.
func byMethod(name string) sim.System {
	return sim.System{
		Name: name, Operations: map[string][]string{"query": {sim.Lagging}, "write": nil, "other": nil, sim.Callback: nil},
		Operation: func(r *http.Request) string {
			if r.URL.Path == "/capabilities" {
				return "other"
			}
			if r.Method == http.MethodGet {
				return "query"
			}
			return "write"
		},
	}
}

// serve puts a simulator behind the faults and the request log, and returns the transport for its callbacks.
func (w *World) serve(system sim.System, simulator http.Handler) http.RoundTripper {
	front := sim.NewFront(system, w.faults)
	listener := w.faults.Listener(system.Name, hubtest.Listen(w.t))
	server := &http.Server{Handler: w.log.requests(system, front.Serve(simulator))}
	go server.Serve(listener)
	w.t.Cleanup(func() {
		server.Close()
		front.Close()
	})
	w.urls[system.Name] = "http://" + listener.Addr().String()
	return w.log.callbacks(system.Name, front.Callbacks())
}

func (w *World) startBank() {
	b := &httpBank{issuer: fmt.Sprint("bank-", len(w.banks)), paid: map[string]*bankPayout{}}
	w.banks = append(w.banks, b)
	b.client.Transport = w.serve(byMethod(bank), http.HandlerFunc(b.serve))
}

func (w *World) startCore() {
	core := fineractdouble.New(fineractdouble.Options{Tenants: []string{Cobalt}, User: "hub", Password: "hub"})
	for _, a := range accountsOf(Cobalt) {
		must(w.t, core.OpenAccount(fineractdouble.Account{
			Tenant: Cobalt, ExternalID: string(a.Account), Holder: a.Holder, Opening: a.Opening, Aliases: a.Aliases,
		}))
	}
	w.cores = append(w.cores, core)
	w.serve(byMethod(Cobalt), core)
}

func (w *World) startScheme() {
	client := &http.Client{Timeout: 15 * time.Second}
	var err error
	w.scheme, err = simhub.New(simhub.Options{Unsigned: true, Client: client})
	must(w.t, err)
	client.Transport = w.serve(byMethod(mojaloop), w.scheme.Handler())
	must(w.t, w.scheme.Register(simhub.Participant{FSPID: Jade, URL: w.proxy.url + "/fspiop/" + Jade}))
	_, err = w.scheme.AddPeer(simhub.PeerOptions{
		FSPID: peerDFSP, Accounts: []simhub.PeerAccount{{PartyIDType: "MSISDN", PartyIdentifier: peerPhone, Name: "Pat Pink", Balance: kes(0)}},
	})
	must(w.t, err)
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { w.scheme.Run(ctx) })
	w.t.Cleanup(func() {
		stop()
		running.Wait()
	})
}

// tenants sets addresses, credentials and accounts. Every timeout and limit keeps its default.
const tenants = `
- id: amber
  accountSystem: {url: %q}
  callbacks: {private: true, hosts: [127.0.0.1]}
  suspenseAccounts: {KES: suspense}
  fees: {accounts: {KES: fees}}
  hooks: {payer: {fees: {decision: tariff}, screening: {decision: sanctions}}}
  routes: [{prefix: "2547", rails: [mpesa, mtn]}]
  rails:
    - {id: mpesa, kind: mpesa, url: %q, consumerKey: k, consumerSecret: s, shortcode: 600000, passkey: p, initiator: i,
       securityCredential: c, c2b: true, pullFrom: "1999-01-01T00:00:00Z", incomingKeys: [0123456789abcdef0123456789abcdef]}
    - {id: mtn, kind: mtn, url: %q, environment: sandbox, collection: {subscriptionKey: s, apiUser: u, apiKey: k},
       disbursement: {subscriptionKey: s, apiUser: u, apiKey: k}}
- id: cobalt
  accountSystem: {kind: fineract, url: %q, tenant: cobalt, user: hub, password: hub, paymentTypes: {default: 1}}
  callbacks: {private: true, hosts: [127.0.0.1]}
  rails: [{id: bank, kind: http, url: %q}]
- id: jade
  accountSystem: {url: %q}
  callbacks: {private: true, hosts: [127.0.0.1]}
  scheme: mojaloop
  mojaloop: {hub: %q, unsigned: true, secret: 0123456789abcdef0123456789abcdef}
`

// Flags returns the flags that connect a hub to the world. The last is the list of tenants. An empty ledger URL is a file.
func (w *World) Flags(amberLedger, jadeLedger string) []string {
	list := fmt.Sprintf(tenants, amberLedger, w.urls[mpesa], w.urls[mtn], w.urls[Cobalt]+fineractdouble.Root, w.urls[bank],
		jadeLedger, w.urls[mojaloop])
	return []string{"--callbacks.url", w.proxy.url, "--hub.tenants", list}
}

func kes(shillings int64) money.Amount { return money.Amount{Minor: 100 * shillings, Currency: "KES"} }

// cents returns 0 for a malformed amount, which then fits no payment and is counted.
func cents(decimal string) int64 {
	amount, _ := money.Parse(decimal, "KES")
	return amount.Minor
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
