package mojaloop

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// The scheme says of each party of a registration what became of it; its words for a person stay outside.
func TestWhatBecameOfEachParty(t *testing.T) {
	b := newBench(t, nil)
	w := b.ask("PUT", "/participants/"+anID, `{"partyList":[{"partyId":{"partyIdType":"MSISDN","partyIdentifier":"2","fspId":"bluebank"}},`+
		`{"partyId":{"partyIdType":"BUSINESS","partyIdentifier":"shoes","partySubIdOrType":"till-1"},"errorInformation":{"errorCode":"3003","errorDescription":"Ben Blue moved"}}]}`,
		func(h http.Header) { h.Set(fspiop.HeaderSource, "switch") })
	if w.Code != http.StatusOK || len(b.log.received) != 1 {
		t.Fatalf("answered %d %s, %d in the log", w.Code, w.Body, len(b.log.received))
	}
	const want = `{"answer":{"outcome":"done","source":"switch","parties":[{"party":{"partyIdType":"MSISDN","partyIdentifier":"2"},"outcome":"done","source":"scheme"},` +
		`{"party":{"partyIdType":"BUSINESS","partyIdentifier":"shoes","partySubIdOrType":"till-1"},"outcome":"rejected","code":"OTHER",` +
		`"reason":"the scheme responded with error 3003: Add Party information error","source":"scheme"}]}}`
	if got := b.log.received[0]; got.Key != "bluebank/"+anID || string(got.Variables) != want {
		t.Errorf("received %s %s\nwant %s", got.Key, got.Variables, want)
	}
}
