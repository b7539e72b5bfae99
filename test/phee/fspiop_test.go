//go:build slow

package phee_test

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee"
	"github.com/payhub/payhub/internal/phee/dfsp"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/scheme"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
)

// fspiop is a simulated scheme that both institutions are participants of, over HTTP.
type fspiop struct{ hub *simhub.Hub }

func (f *fspiop) prepare(s *stage, p *phee.Parts) {
	client := &http.Client{Timeout: time.Minute, Transport: &http.Transport{}}
	hub, err := simhub.New(simhub.Options{Seed: 1, Unsigned: true, Client: client})
	if err != nil {
		s.t.Fatal(err)
	}
	f.hub = hub
	switchServer := httptest.NewServer(hub.Handler())
	running, stop := context.WithCancel(context.Background())
	var ended sync.WaitGroup
	ended.Go(func() { hub.Run(running) })
	s.t.Cleanup(func() {
		stop()
		ended.Wait()
		client.CloseIdleConnections()
		switchServer.Close()
	})
	all := adapter.Participants{}
	in := &mojaloop.Inbound{Inbox: inbox{s.client}, Engine: s.client}
	for tenant, phone := range map[string]string{green: payerPhone, blue: payeePhone} {
		participant, err := adapter.NewParticipant(adapter.Options{
			Tenant: tenant, Hub: switchServer.URL, Secret: bytes.Repeat([]byte(tenant[:1]), 32), Flows: adapter.Flows{Party: "-", Quote: "-", Transfer: "-"},
			Fallback: dfsp.Fallback{},
		})
		if err != nil {
			s.t.Fatal(err)
		}
		server := httptest.NewServer(adapter.NewServer(participant, scheme.NewEngine(s.client, in, participant), scheme.NewInbox(inbox{s.client}, s.client, time.Now)))
		s.t.Cleanup(func() {
			server.Close()
			participant.Close()
		})
		if err := hub.Register(simhub.Participant{FSPID: tenant, URL: server.URL}); err != nil {
			s.t.Fatal(err)
		}
		hub.RegisterParty("MSISDN", phone, "", tenant)
		all[tenant] = participant
	}
	p.Scheme, p.Inbound = scheme.New(all, s.client, time.Now), in
}

// fault has the next messages of a kind go wrong at the scheme.
func fault(faults ...simhub.Fault) func(*fspiop) {
	return func(f *fspiop) {
		for _, one := range faults {
			if one.Count == 0 {
				one.Count = 1
			}
			if _, err := f.hub.Faults().Add(one); err != nil {
				panic(err) // a mistake in the table
			}
		}
	}
}

// The published flows over FSPIOP: payer and payee are participants of one scheme, with its quotes, packets, fulfilments and faults.
func TestFlowsOverFSPIOP(t *testing.T) {
	isError := false
	put := func(resource, kind string) simhub.Fault {
		return simhub.Fault{Kind: kind, Method: http.MethodPut, Resource: resource, Error: &isError}
	}
	for _, r := range []struct {
		row
		faults func(*fspiop)
	}{
		{row{name: "the payment goes through", end: endCompleted, state: contract.Committed, money: paid}, nil},
		{row{name: "nobody is known under the payee's number", start: channelRequest("10.50", "USD", "27000000000"), end: endAborted, state: contract.Aborted, money: untouched}, nil},
		{row{
			name: "the payee's account is closed", end: endAborted, state: contract.Aborted, money: untouched,
			prepare: func(s *stage, _ *phee.Parts) { s.stand(blue, "blue-1", ams.StandingClosed) },
		}, nil},
		{row{name: "another currency", start: channelRequest("10.50", "EUR", payeePhone), end: endAborted, state: contract.Aborted, money: untouched}, nil},
		{row{name: "the payer has too little", start: channelRequest("5000.00", "USD", payeePhone), end: endNotBlocked, state: contract.Aborted, money: untouched}, nil},
		{row{
			name: "the account is closed when the transfer comes", end: endRejected, state: contract.Aborted, money: untouched,
			prepare: beforeTransfer(func(s *stage) { s.stand(blue, "blue-1", ams.StandingClosed) }),
		}, nil},
		{row{name: "every callback comes twice", end: endCompleted, state: contract.Committed, money: paid}, fault(put("parties", simhub.Double), put("quotes", simhub.Double), put("transfers", simhub.Double))},
		{row{name: "the hub is unavailable for a while", end: endCompleted, state: contract.Committed, money: paid}, fault(simhub.Fault{Kind: simhub.Unavailable, Method: http.MethodPost, Resource: "transfers"})},
		{row{name: "the hub takes the transfer and gives no answer", end: endCompleted, state: contract.Committed, money: paid}, fault(simhub.Fault{Kind: simhub.Unanswered, Method: http.MethodPost, Resource: "transfers"})},
		{row{name: "the transfer's answer is lost: the scheme is asked", end: endCompleted, state: contract.Committed, money: paid, then: func(p *payment) {
			p.at(waitsForTransfer, 1)
			testkit.Eventually(p.t, "the payee's credit", func() bool { return p.money() == credited })
			p.advance(minute)
		}}, fault(put("transfers", simhub.Lost))},
		{row{name: "a wrong fulfilment proves nothing: the scheme is asked", end: endCompleted, state: contract.Committed, money: paid, then: func(p *payment) {
			p.at(waitsForTransfer, 1)
			testkit.Eventually(p.t, "the payee's credit", func() bool { return p.money() == credited })
			p.advance(minute)
		}}, fault(put("transfers", simhub.WrongFulfilment))},
	} {
		t.Run(r.name, func(t *testing.T) {
			f := &fspiop{}
			also := r.prepare
			r.prepare = func(s *stage, p *phee.Parts) {
				f.prepare(s, p)
				if r.faults != nil {
					r.faults(f)
				}
				if also != nil {
					also(s, p)
				}
			}
			r.play(t, flowA, flowsOfA)
			for _, transfer := range f.hub.Transfers() {
				if (r.state == contract.Committed) != (transfer.State == string(contract.Committed)) {
					t.Errorf("the scheme has the transfer as %s", transfer.State)
				}
			}
			if r.state == contract.Committed && len(f.hub.Transfers()) != 1 {
				t.Errorf("the scheme has %d transfers", len(f.hub.Transfers()))
			}
		})
	}
}

func TestPartyRegistrationOverFSPIOP(t *testing.T) {
	t.Parallel()
	f := &fspiop{}
	s := newStage(t, f.prepare, "party-registration-DFSPID.bpmn "+green)
	f.hub.RegisterParty("MSISDN", payerPhone, "", blue)
	s.pay("PartyRegistration-"+green, map[string]any{"partyIdType": "MSISDN", "partyId": payerPhone, "account": "green-1"}).at("EndEvent_1x1l5ms", 1)
	testkit.Eventually(t, "the registration", func() bool {
		oracle := httptest.NewRecorder()
		f.hub.Handler().ServeHTTP(oracle, httptest.NewRequest(http.MethodGet, "/sim/mojaloop/parties", nil))
		var parties []simhub.Party
		return json.Unmarshal(oracle.Body.Bytes(), &parties) == nil && slices.Contains(parties, simhub.Party{PartyIDType: "MSISDN", PartyIdentifier: payerPhone, FSPID: green})
	})
}
