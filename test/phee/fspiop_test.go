//go:build slow

package phee_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
)

// The faults that the switch itself makes.
func TestFlowsOverFSPIOP(t *testing.T) {
	fault := func(faults ...simhub.Fault) func(*stage, *phee.Parts) {
		return func(s *stage, _ *phee.Parts) { s.inject(faults...) }
	}
	put := func(resource, kind string) simhub.Fault {
		return simhub.Fault{Kind: kind, Method: http.MethodPut, Resource: resource, Error: new(false)}
	}
	postTransfer := func(kind string) simhub.Fault {
		return simhub.Fault{Kind: kind, Method: http.MethodPost, Resource: "transfers"}
	}
	timeOut := func(p *payment) {
		p.at(waitsForTransfer, 1)
		p.called(putTransfers, 1)
		p.advance(minute)
	}
	for _, r := range []row{
		{
			name:    "every callback comes twice",
			prepare: fault(put("parties", simhub.Double), put("quotes", simhub.Double), put("transfers", simhub.Double)),
		},
		{name: "the hub is unavailable for a while", prepare: fault(postTransfer(simhub.Unavailable))},
		{name: "the hub takes the transfer and gives no answer", prepare: fault(postTransfer(simhub.Unanswered))},
		{name: "a wrong fulfilment proves nothing: the scheme is asked", prepare: fault(put("transfers", simhub.WrongFulfilment)), then: timeOut},
	} {
		t.Run(r.name, func(t *testing.T) {
			r.end, r.state, r.money = endCompleted, contract.Committed, paid
			r.play(t, flowA, flowsOfA)
		})
	}
}

func TestPartyRegistrationOverFSPIOP(t *testing.T) {
	t.Parallel()
	s := newStage(t, nil, "party-registration-DFSPID.bpmn "+green)
	s.scheme.RegisterParty("MSISDN", payerPhone, "", blue)
	s.pay("PartyRegistration-"+green, map[string]any{"partyIdType": "MSISDN", "partyId": payerPhone, "account": "green-1"}).at("EndEvent_1x1l5ms", 1)
	testkit.Eventually(t, "the registration", func() bool {
		oracle := httptest.NewRecorder()
		s.scheme.Handler().ServeHTTP(oracle, httptest.NewRequest(http.MethodGet, "/sim/mojaloop/parties", nil))
		var parties []simhub.Party
		return json.Unmarshal(oracle.Body.Bytes(), &parties) == nil && slices.Contains(parties, simhub.Party{PartyIDType: "MSISDN", PartyIdentifier: payerPhone, FSPID: green})
	})
}
