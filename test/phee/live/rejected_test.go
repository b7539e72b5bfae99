//go:build slow

package live

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// startOnScheme runs the published flows for two participants of a simulated scheme.
func startOnScheme(t *testing.T) (*dev.Process, *simhub.Hub) {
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
	return p, hub
}

func TestAnOperatorsRejectionQueriesTheScheme(t *testing.T) {
	const held = "green 1000.00 (held 10.50), blue "
	for _, c := range []struct {
		name          string
		paid, answers bool
		first, later  string // the money after a rejection before the transfer's expiry, and after another one past it
	}{
		{"committed", true, true, held + "10.50", held + "10.50"},
		{"no response", false, false, held + "0.00", before},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			p, hub := startOnScheme(t)
			faults := []simhub.Fault{{ID: "silence", Kind: simhub.Lost, Method: http.MethodPut, Resource: "transfers", To: dev.PayerBank, Share: 1}}
			if !c.paid {
				faults = append(faults, simhub.Fault{Kind: simhub.Lost, Resource: "transfers", To: dev.PayeeBank, Share: 1})
			}
			for _, f := range faults {
				if _, err := hub.Faults().Add(f); err != nil {
					t.Fatal(err)
				}
			}
			id := p.Begin("rejected", dev.TransferBody("10.50", "USD"))
			time.Sleep(190 * time.Second) // three attempts of a minute
			if c.answers {
				hub.Faults().Remove("silence")
			}
			for _, want := range []string{c.first, c.later} {
				a := p.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/decide", `{"decision":"rejected","reason":"a test"}`,
					"Content-Type: application/json", "X-Operator: grace")
				if a.Status/100 != 2 {
					t.Fatalf("deciding: %d %s", a.Status, a.Body)
				}
				time.Sleep(150 * time.Second)
				testkit.Contains(t, want, p.Money)
			}
		})
	}
}
