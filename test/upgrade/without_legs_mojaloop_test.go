//go:build integration || slow

package upgrade

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"strings"
	"sync"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
)

// mojaloopPayments have amounts that are powers of two, so a balance shows what was paid.
type mojaloopPayments struct {
	// IDs has the transaction id of each payment. leaveMojaloop describes them.
	IDs map[string]string
	// Withheld has the switch's last message about each transfer that it has committed. The release never got them.
	Withheld map[string]recordedRequest
}

const (
	pinkDollars   = "27810000001"
	pinkShillings = "27810000002"
)

// mojaloopSwitch is a simulated scheme of the hub's two tenants, the DFSP pinkbank, and a provider that converts to shillings.
// It starts empty, so it responds about an earlier transfer with the message that was withheld.
type mojaloopSwitch struct {
	*simhub.Hub
	earlier map[string]recordedRequest
	// tenants reaches the hub's scheme listener, once ready is closed.
	tenants http.Handler
	ready   chan struct{}

	mu sync.Mutex
	// withheld is nil while the results of transfers are delivered.
	withheld map[string]recordedRequest
}

// RoundTrip delivers a message of the switch.
func (s *mojaloopSwitch) RoundTrip(r *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder()
	s.mu.Lock()
	withholds := s.withheld != nil && strings.Contains(r.URL.Path, "/transfers/")
	if withholds {
		s.withheld[path.Base(r.URL.Path)] = recordRequest(r)
	}
	s.mu.Unlock()
	if !withholds {
		<-s.ready
		s.tenants.ServeHTTP(response, r)
	}
	return response.Result(), nil
}

// ServeHTTP receives a message of the hub.
func (s *mojaloopSwitch) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	result, isEarlier := s.earlier[path.Base(r.URL.Path)]
	if !isEarlier {
		s.Handler().ServeHTTP(w, r)
		return
	}
	<-s.ready
	result.replay(s.tenants)
	if r.Method == http.MethodGet {
		w.WriteHeader(http.StatusAccepted)
	}
}

func (h *hub) startWithSwitch(earlier map[string]recordedRequest, args ...string) *mojaloopSwitch {
	s := &mojaloopSwitch{earlier: earlier, ready: make(chan struct{})}
	var err error
	s.Hub, err = simhub.New(simhub.Options{Seed: 1, Unsigned: true, Client: &http.Client{Transport: s}})
	must(h.t, err)
	for bank, phone := range map[string]string{"greenbank": "27710101999", "bluebank": "27713803912"} {
		must(h.t, s.Register(simhub.Participant{FSPID: bank, URL: "http://" + receiverHost + "/fspiop/" + bank}))
		s.RegisterParty("MSISDN", phone, "", bank)
	}
	for _, peer := range []simhub.PeerOptions{
		{FSPID: "fxbank", Rates: []simhub.PeerRate{{Source: "USD", Target: "KES", Rate: "125"}}},
		{FSPID: "pinkbank", Accounts: []simhub.PeerAccount{
			{PartyIDType: "MSISDN", PartyIdentifier: pinkDollars, Balance: money.Amount{Minor: 100_00, Currency: "USD"}},
			{PartyIDType: "MSISDN", PartyIdentifier: pinkShillings, Balance: money.Amount{Currency: "KES"}},
		}},
	} {
		_, err := s.AddPeer(peer)
		must(h.t, err)
	}
	var running sync.WaitGroup
	running.Go(func() { s.Run(h.t.Context()) })
	h.t.Cleanup(running.Wait)

	defer close(s.ready)
	const tenants = `[{id: greenbank, scheme: mojaloop, %s, mojaloop: {hub: %q, version: "1.1", reserve: false}},
		{id: bluebank, scheme: mojaloop, mojaloop: {hub: %[2]q, version: "1.1", reserve: true}}]`
	s.tenants = http.NotFoundHandler() // It stays if the hub does not start.
	args = append(args, "--hub.tenants", fmt.Sprintf(tenants, patient, serve(h.t, s)))
	h.start(append(args, "--data", "mojaloop", "--scheme-listen", "127.0.0.1:0")...)
	s.tenants = httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: h.addresses.Scheme})
	return s
}

func transferTo(phone, amount string) string {
	return strings.Replace(transfer(amount), "27713803912", phone, 1)
}

// payFromPinkbank starts a payment of the simulated DFSP, and returns its id.
func (h *hub) payFromPinkbank(s *mojaloopSwitch, phone, amount string) string {
	p, err := s.Pay("pinkbank", simhub.PaymentOrder{
		Payer: fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: pinkDollars},
		Payee: fspiop.PartyIDInfo{PartyIDType: "MSISDN", PartyIdentifier: phone}, Amount: fspiop.Money{Amount: amount, Currency: "USD"},
	})
	must(h.t, err)
	return p.TransferID
}

func (h *hub) leaveMojaloop() mojaloopPayments {
	s := h.startWithSwitch(nil, releasedDefaults...)
	ids := map[string]string{"refunded": h.pay("refunded", "1.00")}
	h.awaitState(ids["refunded"], "COMMITTED")
	h.awaitState(ids["refunded"], "COMMITTED", asBluebank...)

	// The switch commits these three. greenbank holds the money of the first, bluebank has only reserved the second, and greenbank has
	// credited the third.
	s.mu.Lock()
	s.withheld = map[string]recordedRequest{}
	s.mu.Unlock()
	ids["sent"] = h.begin("sent", "/channel/transfer", transferTo(pinkDollars, "2.00"))
	ids["reserved"] = h.payFromPinkbank(s, "27713803912", "4")
	ids["credited"] = h.payFromPinkbank(s, "27710101999", "8")
	testkit.Eventually(h.t, "the switch has three results", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.withheld) == 3
	})
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"1007.00","held":"2.00"`)
	h.awaitGet("/sim/ledgers/bluebank/accounts", `"balance":"1.00"`)

	// These two stop at their first task, so the next version serves every job of their flows.
	h.do("PUT", "/sim/faults", `{"faults":[{"kind":"stall","target":"greenbank/lookup-party","share":1,"delay":"20s"}]}`)
	ids["unsent"] = h.pay("unsent", "16.00")
	inShillings := strings.NewReplacer(`"USD"`, `"KES"`, `{"payer"`, `{"payerCurrency":"USD","payer"`)
	ids["converted"] = h.begin("converted", "/channel/transfer", inShillings.Replace(transferTo(pinkShillings, "4000")))
	h.awaitGet("/sim/faults", `(?i)"hit": ?[2-9]`)
	h.kill()
	s.mu.Lock()
	defer s.mu.Unlock()
	return mojaloopPayments{ids, maps.Clone(s.withheld)}
}

func (h *hub) finishMojaloop(m mojaloopPayments) {
	s := h.startWithSwitch(m.Withheld)
	h.awaitGet("/channel/transfer/"+m.IDs["converted"], `"exchange"`)
	h.do("POST", "/channel/transfer/"+m.IDs["converted"]+"/consent", `{"accept":true}`)
	for _, name := range []string{"sent", "credited", "unsent", "converted"} {
		h.awaitState(m.IDs[name], "COMMITTED")
	}
	h.awaitState(m.IDs["reserved"], "COMMITTED", asBluebank...)
	h.expectBooks("957.00", "21.00")

	h.awaitState(h.begin("refund", "/channel/transfer/"+m.IDs["refunded"]+"/refund", "{}", asBluebank...), "COMMITTED", asBluebank...)
	h.expectBooks("958.00", "20.00")

	h.awaitState(h.pay("new", "64.00"), "COMMITTED") // No flow was changed, so the tenant needs no binding.
	h.expectBooks("894.00", "84.00")
	h.expectAllEnded()
	transfers := s.Transfers()
	if len(transfers) != 4 {
		h.t.Fatalf("the switch has %+v, want the unsent payment, the conversion, the refund and the new payment", transfers)
	}
	// greenbank has credited the refund. Its original has no legs to record that on, so an operator is told.
	exceptions := h.awaitGet("/api/v1/inbox?open=true", "reports returned for payment "+transfers[2].ID)
	if strings.Count(exceptions, `"open":true`) != 1 {
		h.t.Errorf("want only the exception about the refund: %s", exceptions)
	}
	if accounts, _ := s.Accounts("pinkbank"); accounts[1].Balance.Decimal() != "4000.00" {
		h.t.Errorf("pinkbank has %+v, want 4000.00 KES", accounts)
	}
}
