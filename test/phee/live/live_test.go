//go:build slow

// Package live runs the published flows of Payment Hub EE on the payhub binary, as an integrator would: payhub dev, payhub deploy
// --dfsp, a payment over HTTP, with the hub's own inbox between the scheme and the flows.
package live

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestMain(m *testing.M) { dev.Main(m) }

// corpus is where the published flows are, beside the repository.
func corpus(t *testing.T) string {
	folder := filepath.Join(dev.Root(), "..", "shared", "corpora", "payment-hub-ee-flows")
	if _, err := os.Stat(folder); err != nil {
		t.Skip("the published flows of Payment Hub EE are absent (looked for ../shared/corpora/payment-hub-ee-flows)")
	}
	return folder
}

// start runs payhub dev with tenants whose payments take one of the published flows, deployed for both.
func start(t *testing.T, flow string, files ...string) *dev.Process {
	corpus(t)
	p := dev.Start(t, "", "--hub.tenants",
		fmt.Sprintf("[{id: greenbank, flows: {payment-transfer: %q}, defaultPayee: bluebank}, bluebank]", flow))
	deploy(t, p, files...)
	return p
}

// deploy deploys published flows for both tenants.
func deploy(t *testing.T, p *dev.Process, files ...string) {
	folder := corpus(t)
	for _, tenant := range []string{dev.PayerBank, dev.PayeeBank} {
		args := []string{"deploy", "--dfsp", tenant, "--address", p.Addresses.GRPC}
		for _, f := range files {
			args = append(args, filepath.Join(folder, f))
		}
		if r := dev.Run(t, nil, args...); r.Code != 0 {
			t.Fatalf("deploy: %s%s", r.Out, r.Err)
		}
	}
}

const (
	before = "green 1000.00 (held 0.00), blue 0.00"
	after  = "green 989.50 (held 0.00), blue 10.50"
)

func (c check) run(t *testing.T, p *dev.Process) {
	t.Helper()
	id := p.Begin(c.id, c.body)
	got, _ := p.AwaitEnd(id)
	if got.TransferState != c.state || got.Code() != c.code {
		t.Errorf("%s: the transfer is %s %s, want %s %s", c.id, got.TransferState, got.Code(), c.state, c.code)
	}
	if money := p.Money(); money != c.money {
		t.Errorf("%s: %s, want %s", c.id, money, c.money)
	}
}

// check is a payment and what the API and the ledgers must say of it.
type check struct{ id, body, state, code, money string }

func TestMojaloopFlowsThroughTheAPI(t *testing.T) { hubtest.Test(t, testMojaloopFlowsThroughTheAPI) }

func testMojaloopFlowsThroughTheAPI(t *testing.T) {
	corpus(t)
	p := dev.Start(t, "", "--hub.tenants", `[{id: greenbank, scheme: mojaloop, flows: {payment-transfer: "PayerFundTransfer-{dfspid}"}}, `+
		`{id: bluebank, scheme: mojaloop, mojaloop: {flows: phee}}]`)
	deploy(t, p, "PayerFundTransfer-DFSPID.bpmn", "PayeePartyLookup-DFSPID.bpmn", "PayeeQuoteTransfer-DFSPID.bpmn")
	for _, c := range []check{
		{"too-much", dev.TransferBody("5000.00", "USD"), "ABORTED", "PayerInsufficientBalance", before},
		{"currency", dev.TransferBody("10.50", "EUR"), "ABORTED", "PayeeCurrencyInvalid", before},
		{"good", dev.TransferBody("10.50", "USD"), "COMMITTED", "", after},
		{"good", dev.TransferBody("10.50", "USD"), "COMMITTED", "", after}, // the same again is the same payment
	} {
		c.run(t, p)
	}
	p.CheckBooks()
}

func TestGSMAFlowThroughTheAPI(t *testing.T) { hubtest.Test(t, testGSMAFlowThroughTheAPI) }

func testGSMAFlowThroughTheAPI(t *testing.T) {
	p := start(t, "gsma_base_transaction-{dfspid}", "gsma_base_transaction-DFSPID.bpmn")
	check{"good", dev.TransferBody("10.50", "USD"), "COMMITTED", "", "green 989.50 (held 0.00), blue 0.00"}.run(t, p) // the payee's wallet is the provider's
	p.CheckBooks()
}

// Both tenants are participants of a simulated scheme over FSPIOP, and pay by the published flows.
func TestMojaloopFlowsThroughAScheme(t *testing.T) { hubtest.Test(t, testMojaloopFlowsThroughAScheme) }

func testMojaloopFlowsThroughAScheme(t *testing.T) {
	corpus(t)
	hub, err := simhub.New(simhub.Options{Seed: 1, Unsigned: true})
	if err != nil {
		t.Fatal(err)
	}
	server := hubtest.NewServer(t, hub.Handler())
	running, stop := context.WithCancel(context.Background())
	var ended sync.WaitGroup
	ended.Go(func() { hub.Run(running) })
	t.Cleanup(func() { // after payhub, which is started later
		stop()
		ended.Wait()
		server.Close()
	})
	address := hubtest.FreeAddress(t) // the scheme has to know where its participants are
	tenants := "["
	for bank, phone := range map[string]string{dev.PayerBank: dev.Payer, dev.PayeeBank: dev.Payee} {
		if err := hub.Register(simhub.Participant{FSPID: bank, URL: "http://" + address + "/fspiop/" + bank}); err != nil {
			t.Fatal(err)
		}
		hub.RegisterParty("MSISDN", phone, "", bank)
		tenants += fmt.Sprintf(`{id: %s, scheme: mojaloop, flows: {payment-transfer: "PayerFundTransfer-{dfspid}"}, mojaloop: {hub: %q}},`, bank, server.URL)
	}
	p := dev.Start(t, "", "--hub.tenants", tenants+"]", "--scheme-listen", address)
	deploy(t, p, "PayerFundTransfer-DFSPID.bpmn", "PayeePartyLookup-DFSPID.bpmn", "PayeeQuoteTransfer-DFSPID.bpmn")
	check{"too-much", dev.TransferBody("5000.00", "USD"), "ABORTED", "PayerInsufficientBalance", before}.run(t, p)
	check{"good", dev.TransferBody("10.50", "USD"), "COMMITTED", "", after}.run(t, p)
	if transfers := hub.Transfers(); len(transfers) != 1 || transfers[0].State != "COMMITTED" {
		t.Errorf("the scheme has %+v", transfers)
	}
	p.CheckBooks()

	const elsewhere = "27810000002"
	if _, err := hub.AddPeer(simhub.PeerOptions{FSPID: "pinkbank", Fee: "2", Commission: "1", Accounts: []simhub.PeerAccount{
		{PartyIDType: "MSISDN", PartyIdentifier: elsewhere, Balance: money.Amount{Currency: "USD"}},
	}}); err != nil {
		t.Fatal(err)
	}
	body := func(amountType, amount string) string {
		return strings.NewReplacer(dev.Payee, elsewhere, `"payer"`, `"amountType":"`+amountType+`","payer"`).Replace(dev.TransferBody(amount, "USD"))
	}
	check{"commission", body("SEND", "100.00"), "COMMITTED", "", "green 889.50 (held 0.00), blue 10.50"}.run(t, p)
	check{"fee", body("RECEIVE", "100.00"), "COMMITTED", "", "green 788.50 (held 0.00), blue 10.50"}.run(t, p)
	if got, _ := p.AwaitEnd(p.Begin("high fee", body("RECEIVE", "5.00"))); got.TransferState != "ABORTED" {
		t.Errorf("with a fee above the limit the payment is %s", got.TransferState)
	}
	expectNoNamesakeIsPaid(t, p, hub)
}

// expectNoNamesakeIsPaid lets a payment's lookup get the response to a caller's, which names another DFSP with the same identifier.
func expectNoNamesakeIsPaid(t *testing.T, p *dev.Process, hub *simhub.Hub) {
	namesake := simhub.PeerAccount{PartyIDType: "MSISDN", PartyIdentifier: dev.Payee, Balance: money.Amount{Currency: "USD"}}
	if _, err := hub.AddPeer(simhub.PeerOptions{FSPID: "greybank", Accounts: []simhub.PeerAccount{namesake}}); err != nil {
		t.Fatal(err)
	}
	hub.RegisterParty("MSISDN", dev.Payee, "", dev.PayeeBank)
	slow := simhub.Fault{Kind: simhub.Late, Method: http.MethodGet, Resource: "parties", To: dev.PayeeBank, Delay: "3s", Count: 1}
	if _, err := hub.Faults().Add(slow); err != nil {
		t.Fatal(err)
	}
	id := p.Begin("namesake", dev.TransferBody("1.00", "USD"))
	time.Sleep(200 * time.Millisecond) // The payment's lookup is on its way.
	p.Ask(http.MethodGet, "/v1/parties/MSISDN/"+dev.Payee+"?institution=greybank", "", "Platform-TenantId: "+dev.PayerBank)
	end, _ := p.AwaitEnd(id)
	if transfer, sent := hub.Transfer(id); sent || end.TransferState != "ABORTED" {
		t.Errorf("the payment is %s, and went to %q", end.TransferState, transfer.Payee)
	}
}
