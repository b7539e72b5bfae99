//go:build integration || slow

package simhub

import (
	"net/http"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
)

// Whatever is sent to a switch, it answers, comes to rest, and its books stay balanced.
func FuzzReceive(f *testing.F) {
	f.Add("GET", "/parties/MSISDN/27713803912", "greenpeer", "", []byte(nil))
	f.Add("POST", "/bulkQuotes", "greenpeer", "nobody", []byte(`{"bulkQuoteId":"b51ec534-ee48-4575-b6a9-ead2955b8069"}`))
	f.Add("POST", "/quotes", "greenpeer", "bluepeer", []byte(`{"quoteId":"b51ec534-ee48-4575-b6a9-ead2955b8069"}`))
	f.Add("POST", "/transfers", "greenpeer", "bluepeer", []byte(`{"transferId":"b51ec534-ee48-4575-b6a9-ead2955b8069","payeeFsp":"bluepeer","payerFsp":"greenpeer",`+
		`"amount":{"currency":"USD","amount":"10"},"ilpPacket":"AYID","condition":"uuOR7PmfJeaZe09UkttIP6xrDbMiIhb36JQF6S1hJjs","expiration":"2026-11-22T12:00:20.000Z"}`))
	f.Add("PUT", "/transfers/b51ec534-ee48-4575-b6a9-ead2955b8069/error", "bluepeer", "greenpeer", []byte(`{"errorInformation":{"errorCode":"5100","errorDescription":"no"}}`))
	f.Add("PUT", "/participants/MSISDN/1/2/error", "bluepeer", "greenpeer", []byte(`{}`))
	f.Add("PATCH", "/fxTransfers/1", "greenpeer", "switch", []byte(`{}`))
	f.Add("GET", "/authorizations/%2F", "bluepeer", "greenpeer", []byte(nil))
	f.Fuzz(func(t *testing.T, method, path, from, to string, body []byte) {
		w := newWorld(t, Options{Unsigned: true})
		m := Message{Method: method, Path: path, Header: http.Header{}, Body: body}
		split, problem := fspiop.SplitPath(path)
		if problem == nil {
			fspiop.SetHeaders(m.Header, method, split.Resource, fspiop.V1_1, from, to, start)
		}
		if problem := w.Receive(m); problem != nil && (problem.Status() < 400 || problem.Description == "") {
			t.Fatalf("%+v", problem)
		}
		w.settle()
		for _, p := range w.Positions() {
			if p.Net.Minor != 0 || p.Reserved.Minor != 0 {
				t.Fatalf("one message moved money: %+v", p)
			}
		}
	})
}
